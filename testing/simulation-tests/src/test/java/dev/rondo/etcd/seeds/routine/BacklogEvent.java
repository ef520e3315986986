package dev.rondo.etcd.seeds.routine;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.seeds.watch.StalenessCheck;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.network.Addressing;
import dev.rondo.etcd.simulation.network.NetworkLink;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Changes come faster than a client's line carries them, and heartbeats overtake them. The client's
 * token may have expired, and its connections may break, so that its caches have to catch up.
 */
final class BacklogEvent {
  private static final int BYTES_PER_SECOND = 125_000;
  private static final int BACKLOG_BYTES = 8 * BYTES_PER_SECOND;
  private static final Duration STEP = ofMillis(50);

  private final EventLoop loop;
  private final SimulatedCluster cluster;
  private final SimulatedProcess process;
  private final KvClient writer;
  private final List<KeyCache> caches;

  private BacklogEvent(RoutineRun run) {
    loop = run.loop;
    cluster = run.startCluster(/* needsLogins= */ false, ofSeconds(5), /* isJwt= */ true);
    writer = run.connect(cluster.newProcess()).kv();
    process = cluster.newProcess(loop.oneOf(List.of(Addressing.values())));
    Duration roundTrip = loop.millis(1, 100);
    int window = loop.oneOf(List.of(16_384, 65_536, 262_144));
    loop.note(process, process.front().kind(), roundTrip, window);
    for (NetworkLink link : process.links()) {
      link.setLine(roundTrip, BYTES_PER_SECOND);
      link.setWindow(window);
    }
    KvClient kv = run.connect(process).kv();
    caches = Stream.of("quiet", "busy", "last").map(KeyRange::key).map(kv::cache).toList();
    cluster.advance(loop.millis(1_000, 10_000));
  }

  static void run(RoutineRun run) {
    var given = new BacklogEvent(run);
    given.checkAtEachStep();
    given.write();
    given.awaitRecovery();
  }

  private void write() {
    if (loop.chance(0.3)) {
      process.after(loop.millis(1, 5_000), () -> process.links().forEach(NetworkLink::cut));
    }
    int values = loop.oneOf(List.of(1, 3, 20, 100));
    int quietAt = loop.random().nextInt(values);
    Duration pause = loop.millis(1, 4_000).dividedBy(values);
    for (int i = 0; i < values; i++) {
      writer.put("busy", "x".repeat(BACKLOG_BYTES / values));
      if (i == quietAt) {
        writer.put("quiet", "changed");
      }
      cluster.advance(pause);
    }
    writer.put("last", "changed");
    writer.put("elsewhere", "changed");
  }

  private void awaitRecovery() {
    cluster.runUntil(
        "the backlog ends", () -> caches.stream().allMatch(cache -> age(cache).isZero()));
    Duration took =
        cluster.runUntil(
            "the caches say so",
            () -> caches.stream().allMatch(cache -> cache.staleness().toMillis() < 1_000));
    // Behind a balancer of requests, an expired token costs two heartbeats.
    Duration limit = ofSeconds(process.front().kind() == Addressing.REQUESTS ? 5 : 3);
    assertThat(took).as("the time until caches are known to be current").isLessThan(limit);
  }

  private void checkAtEachStep() {
    for (KeyCache cache : caches) {
      assertThat(cache.staleness())
          .as("the staleness of %s", cache.range())
          .isGreaterThanOrEqualTo(age(cache).minus(StalenessCheck.TOLERANCE));
    }
    process.after(STEP, this::checkAtEachStep);
  }

  private Duration age(KeyCache cache) {
    String key = cache.range().start().utf8();
    return cluster.history().current().between(cache.revision().value(), Long.MAX_VALUE).stream()
        .filter(entry -> entry.changes().stream().anyMatch(change -> change.key().equals(key)))
        .findFirst()
        .map(missing -> Duration.ofNanos(loop.now() - missing.time()))
        .orElse(Duration.ZERO);
  }
}
