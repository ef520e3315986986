/**
 * The client for etcd leases, which grants and revokes leases and keeps them alive. Start with
 * {@link dev.rondo.etcd.lease.LeaseClient}.
 */
module dev.rondo.etcd.lease {
  requires transitive dev.rondo.etcd.balancer;
  requires static transitive org.jspecify;
  requires dev.rondo.etcd.kv;
  requires org.slf4j;

  exports dev.rondo.etcd.lease;
}
