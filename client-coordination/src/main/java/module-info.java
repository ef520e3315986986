/**
 * Distributed locks, leader election, group membership, service discovery and counters on etcd.
 * Start with {@link dev.rondo.etcd.coordination.CoordinationClient}.
 */
module dev.rondo.etcd.coordination {
  requires transitive dev.rondo.etcd.kv;
  requires transitive dev.rondo.etcd.lease;
  requires static transitive org.jspecify;
  requires org.slf4j;

  exports dev.rondo.etcd.coordination;
  exports dev.rondo.etcd.coordination.registry;
  exports dev.rondo.etcd.coordination.recheck to
      dev.rondo.etcd.jetcd;
}
