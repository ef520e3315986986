/** Values, settings, exceptions and codecs that all Rondo clients share. */
module dev.rondo.etcd.api {
  requires static transitive org.jspecify;

  exports dev.rondo.etcd.api;
  exports dev.rondo.etcd.api.internal to
      dev.rondo.etcd.balancer,
      dev.rondo.etcd.cluster,
      dev.rondo.etcd.coordination,
      dev.rondo.etcd.jetcd,
      dev.rondo.etcd.kv,
      dev.rondo.etcd.lease;
}
