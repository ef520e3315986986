/**
 * The jetcd bridge: a drop-in replacement for jetcd's jars that implements jetcd's API on top of
 * Rondo.
 */
module dev.rondo.etcd.jetcd {
  requires transitive dev.rondo.etcd;
  requires transitive io.netty.handler;
  requires static transitive org.jspecify;
  requires org.slf4j;

  exports dev.rondo.etcd.jetcd;
  exports io.etcd.jetcd;
  exports io.etcd.jetcd.api;
  exports io.etcd.jetcd.api.lock;
  exports io.etcd.jetcd.auth;
  exports io.etcd.jetcd.cluster;
  exports io.etcd.jetcd.common;
  exports io.etcd.jetcd.common.exception;
  exports io.etcd.jetcd.election;
  exports io.etcd.jetcd.impl;
  exports io.etcd.jetcd.kv;
  exports io.etcd.jetcd.lease;
  exports io.etcd.jetcd.lock;
  exports io.etcd.jetcd.maintenance;
  exports io.etcd.jetcd.op;
  exports io.etcd.jetcd.options;
  exports io.etcd.jetcd.support;
  exports io.etcd.jetcd.watch;
}
