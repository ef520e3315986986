/**
 * Rondo's client for etcd's keys, transactions, watches and caches. Start with {@link
 * dev.rondo.etcd.kv.KvClient}.
 */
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
  exports dev.rondo.etcd.kv.watch.stream to
      dev.rondo.etcd.coordination,
      dev.rondo.etcd.lease;
  exports dev.rondo.etcd.kv.write to
      dev.rondo.etcd.jetcd;
}
