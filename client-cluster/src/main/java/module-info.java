/** Manages the members of the cluster, maintains each of them, and manages users. */
module dev.rondo.etcd.cluster {
  requires transitive dev.rondo.etcd.balancer;
  requires static transitive org.jspecify;
  requires org.slf4j;

  exports dev.rondo.etcd.cluster;
  exports dev.rondo.etcd.cluster.auth;
  exports dev.rondo.etcd.cluster.maintenance;
}
