package dev.rondo.etcd.benchmarks.fleet;

import dev.rondo.etcd.benchmarks.setup.SyncedDisks;
import dev.rondo.etcd.testing.Patience;
import dev.rondo.etcd.testing.Polling;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Three members that sync their disks, with the faults and the meters of the benchmark. */
final class FleetCluster implements AutoCloseable {
  private static final Duration OUTAGE = Duration.ofSeconds(2);

  private final EtcdCluster cluster;

  FleetCluster(EtcdBackend backend, int bcryptCost) {
    cluster = SyncedDisks.cluster(backend).members(3).flag("--bcrypt-cost=" + bcryptCost).start();
    cluster.logIn(FleetOperator.ROOT, FleetOperator.ROOT);
  }

  List<String> endpoints() {
    return cluster.endpoints();
  }

  void killLeader() {
    cluster.awaitLeader().kill();
  }

  /** Kills all members, and starts them after a pause. Does not wait for a leader. */
  void restart() throws InterruptedException {
    cluster.members().forEach(EtcdMember::kill);
    Thread.sleep(OUTAGE.toMillis());
    cluster.members().forEach(EtcdMember::restart);
  }

  ClusterReading read() throws IOException {
    Map<Long, ProcessReading> processes = new HashMap<>();
    long logLines = 0;
    for (EtcdMember member : cluster.members()) {
      if (member.isRunning()) {
        String metrics =
            Polling.find("metrics", Patience.PATIENCE, () -> Optional.of(member.metrics()));
        processes.put(member.process().pid(), ProcessReading.parse(metrics));
      }
      try (Stream<String> lines = Files.lines(member.log())) {
        logLines += lines.count();
      }
    }
    return new ClusterReading(processes, logLines);
  }

  @Override
  public void close() {
    cluster.close();
  }
}
