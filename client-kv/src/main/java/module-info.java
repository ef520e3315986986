/** See {@link dev.rondo.etcd.kv}. */
module dev.rondo.etcd.kv {
  requires transitive dev.rondo.etcd.balancer;
  requires static transitive org.jspecify;
  requires org.pcollections;
  requires org.slf4j;

  exports dev.rondo.etcd.kv;
  exports dev.rondo.etcd.kv.bulk;
  exports dev.rondo.etcd.kv.cache;
  exports dev.rondo.etcd.kv.transact;
  exports dev.rondo.etcd.kv.typed;
  exports dev.rondo.etcd.kv.watch;
  exports dev.rondo.etcd.kv.batch to
      dev.rondo.etcd.jetcd;
  exports dev.rondo.etcd.kv.write to
      dev.rondo.etcd.jetcd;
}
