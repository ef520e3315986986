package dev.rondo.etcd.benchmarks.companion;

import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import java.util.List;

/** A running cluster of the companion or of etcd. */
record StartedCluster(List<String> endpoints, Runnable end) implements AutoCloseable {
  static StartedCluster companion(int members) {
    CompanionCluster cluster = CompanionCluster.builder().members(members).start();
    return new StartedCluster(cluster.endpoints(), cluster::close);
  }

  /** Starts etcd without fsync, because the companion does not wait for the disk either. */
  static StartedCluster etcd(int members) {
    EtcdCluster cluster = etcd().cluster().members(members).flag("--unsafe-no-fsync").start();
    return new StartedCluster(cluster.endpoints(), cluster::close);
  }

  private static EtcdBackend etcd() {
    List<EtcdBackend> real = EtcdBackend.real();
    EtcdBackend last = real.get(real.size() - 1); // the etcd that the user named, if any
    if (!last.version().isAtLeast(3, 5)) {
      throw new IllegalStateException("name an etcd 3.5 with -Detcd.bin=…, was " + last);
    }
    return last;
  }

  @Override
  public void close() {
    end.run();
  }
}
