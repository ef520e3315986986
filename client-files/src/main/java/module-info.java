/**
 * Reads certificate, key and password files. This module is internal: it exports its package only
 * to Rondo's own modules.
 */
module dev.rondo.etcd.files {
  requires static transitive org.jspecify;

  exports dev.rondo.etcd.files to
      dev.rondo.etcd.balancer,
      dev.rondo.etcd.companion;
}
