package dev.rondo.etcd.benchmarks.setup;

import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdClusterBuilder;

/** Builds clusters that sync their disks as in production. The clusters of tests do not. */
public final class SyncedDisks {
  private SyncedDisks() {}

  /** Returns a builder for such a cluster. */
  public static EtcdClusterBuilder cluster(EtcdBackend backend) {
    return backend.isReal() && backend.version().isAtLeast(3, 5)
        ? backend.cluster().flag("--unsafe-no-fsync=false")
        : backend.cluster();
  }
}
