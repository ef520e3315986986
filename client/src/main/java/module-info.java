/**
 * The main module of Rondo, a Java client for etcd v3. Start with {@link dev.rondo.etcd.Etcd},
 * which provides all of Rondo's clients over one shared connection.
 */
module dev.rondo.etcd {
  requires transitive dev.rondo.etcd.cluster;
  requires transitive dev.rondo.etcd.coordination;
  requires transitive dev.rondo.etcd.kv;
  requires transitive dev.rondo.etcd.lease;
  requires static transitive org.jspecify;

  exports dev.rondo.etcd;
}
