/**
 * Provides the {@link dev.rondo.etcd.balancer.Connection} through which all Rondo clients reach
 * etcd. The connection manages the endpoints, balances requests across the members, retries failed
 * calls, and handles TLS and authentication.
 */
module dev.rondo.etcd.balancer {
  requires transitive dev.rondo.etcd.api;
  requires static transitive org.jspecify;
  requires transitive dev.rondo.etcd.wire;
  requires transitive io.grpc;
  requires transitive io.grpc.netty;
  requires dev.failsafe.core;
  requires dev.rondo.etcd.files;
  requires io.netty.buffer;
  requires io.netty.codec;
  requires io.netty.codec.dns;
  requires io.netty.codec.http;
  requires io.netty.codec.http2;
  requires io.netty.common;
  requires transitive io.netty.handler;
  requires io.netty.handler.proxy;
  requires io.netty.resolver;
  requires io.netty.resolver.dns;
  requires io.netty.transport;
  requires static io.netty.transport.classes.epoll;
  requires java.logging;
  requires org.slf4j;

  exports dev.rondo.etcd.balancer;
  exports dev.rondo.etcd.balancer.endpoint;
  exports dev.rondo.etcd.balancer.grpc;
  exports dev.rondo.etcd.balancer.observer;
  exports dev.rondo.etcd.balancer.internal to
      dev.rondo.etcd.kv,
      dev.rondo.etcd.lease,
      dev.rondo.etcd.cluster,
      dev.rondo.etcd.coordination,
      dev.rondo.etcd.jetcd;
  exports dev.rondo.etcd.balancer.internal.runtime to
      dev.rondo.etcd.kv,
      dev.rondo.etcd.lease,
      dev.rondo.etcd.cluster,
      dev.rondo.etcd.coordination,
      dev.rondo.etcd.jetcd;
}
