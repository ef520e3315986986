package dev.rondo.etcd.benchmarks.late;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.benchmarks.Contestant;
import dev.rondo.etcd.benchmarks.failover.ClientProcess;
import dev.rondo.etcd.benchmarks.failover.MemberMetrics;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.Polling;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.fault.QuietFault;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** One fault of a follower, at which each contestant has some watches. */
final class LateEventsRound {
  private static final String KEY = "watched";
  private static final int WATCHES_AT_FOLLOWER = 3;
  private static final int MAX_CLIENTS = 40;
  private static final Duration PAUSE = Duration.ofMillis(50);
  private static final Duration READ_PAUSE = Duration.ofMillis(20);
  private static final Duration WARM_UP = Duration.ofSeconds(3);
  private static final Duration WARM_UP_OF_READS = Duration.ofSeconds(12); // or the JIT is busy
  private static final Duration AFTER = Duration.ofMillis(2_500);

  private final EtcdCluster cluster;
  private final EtcdMember follower;
  private final KvClient writer;
  private final List<Long> writes = new ArrayList<>(); // when each began

  private LateEventsRound(EtcdCluster cluster, KvClient writer) {
    this.cluster = cluster;
    this.follower = cluster.followers().get(0);
    this.writer = writer;
  }

  /**
   * Runs a round in a new cluster, with a new process.
   *
   * @param isReading whether the clients at the follower also read
   */
  static Lateness run(
      EtcdBackend backend,
      QuietFault fault,
      Contestant contestant,
      boolean isReading,
      Duration length)
      throws Exception {
    try (EtcdCluster cluster = fault.startCluster(backend);
        Etcd writer = Etcd.builder().endpoints(cluster.leader().endpoint()).build();
        ClientProcess process =
            ClientProcess.start(contestant, cluster.endpoints(), Optional.empty())) {
      process.awaitReady();
      LateEventsRound round = new LateEventsRound(cluster, writer.kv());
      round.openWatches(process, isReading);
      round.writeFor(isReading ? WARM_UP_OF_READS : WARM_UP);
      return round.measure(fault, process, length);
    }
  }

  /**
   * No client can be told where to watch, so this opens clients until enough have chosen the
   * follower.
   */
  private void openWatches(ClientProcess process, boolean isReading) throws IOException {
    List<String> endpoints = new ArrayList<>(cluster.endpoints());
    for (int clients = 1; watchers(follower) < WATCHES_AT_FOLLOWER; clients++) {
      if (clients > MAX_CLIENTS) {
        throw new IllegalStateException(process.name() + " does not watch at " + follower);
      }
      Collections.rotate(endpoints, 1);
      int atFollower = watchers(follower);
      process.watch(endpoints, KEY);
      int opened = clients;
      Polling.await(
          "the watch exists",
          Duration.ofSeconds(30),
          () -> cluster.members().stream().mapToInt(LateEventsRound::watchers).sum() >= opened);
      if (isReading && watchers(follower) > atFollower) {
        process.begin(/* readers= */ 1, /* writers= */ 0, READ_PAUSE);
      }
    }
  }

  private static int watchers(EtcdMember member) {
    return (int) new MemberMetrics(member.metrics()).value("etcd_debugging_mvcc_watcher_total");
  }

  @SuppressWarnings("try") // the fault only has to last
  private Lateness measure(QuietFault fault, ClientProcess process, Duration length)
      throws Exception {
    int first = writes.size();
    try (var unused = fault.begin(cluster, follower)) {
      writeFor(length);
      Thread.sleep(AFTER.toMillis());
      return Lateness.of(process.heard(), writes, first, System.nanoTime());
    }
  }

  private void writeFor(Duration time) throws InterruptedException {
    for (long end = System.nanoTime() + time.toNanos(); System.nanoTime() < end; ) {
      writes.add(System.nanoTime());
      writer.put(KEY, Integer.toString(writes.size() - 1));
      Thread.sleep(PAUSE.toMillis());
    }
  }
}
