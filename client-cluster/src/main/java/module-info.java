/**
 * Clients for administering an etcd cluster: membership changes, the maintenance of individual
 * members, and users and roles.
 */
module dev.rondo.etcd.cluster {
  requires transitive dev.rondo.etcd.balancer;
  requires static transitive org.jspecify;
  requires org.slf4j;

  exports dev.rondo.etcd.cluster;
  exports dev.rondo.etcd.cluster.auth;
  exports dev.rondo.etcd.cluster.internal to
      dev.rondo.etcd.jetcd;
  exports dev.rondo.etcd.cluster.maintenance;
}
