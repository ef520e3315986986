package dev.rondo.etcd.integration.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.timing.Figure;
import dev.rondo.etcd.testing.timing.Measured;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Kills the leader while writers are active. */
@FullRun.Scenarios
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#all")
@Timeout(120)
@Measured
class LeaderLossTest {
  private static final int WRITERS = 8;

  @Parameter EtcdBackend backend;

  @Test
  void anotherLeadsSoonAndNoAcknowledgedWriteIsLost() throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
    try (EtcdCluster cluster =
            backend
                .cluster()
                .members(3)
                .electionTimeout(Duration.ofSeconds(1))
                .heartbeat(Duration.ofMillis(100))
                .start();
        Connection connection = Connection.builder().endpoints(cluster.endpoints()).build()) {
      KvClient kv = KvClient.over(connection);
      List<CountingWriter> countingWriters =
          IntStream.range(0, WRITERS)
              .mapToObj(i -> new CountingWriter(kv, "counter-" + i))
              .toList();
      List<? extends Future<?>> writers = countingWriters.stream().map(threads::submit).toList();
      await()
          .until(
              () ->
                  countingWriters.stream()
                      .allMatch(countingWriter -> countingWriter.acknowledged.get() > 10));

      EtcdMember leader = cluster.awaitLeader();

      long killed = System.nanoTime();
      leader.kill();
      cluster.awaitLeaderOtherThan(leader);
      long elected = System.nanoTime();
      List<Long> before =
          countingWriters.stream().map(counter -> counter.acknowledged.get()).toList();
      await()
          .until(
              () ->
                  IntStream.range(0, WRITERS)
                      .allMatch(i -> countingWriters.get(i).acknowledged.get() > before.get(i)));
      long written = System.nanoTime();
      countingWriters.forEach(counter -> counter.isStopping = true);
      for (Future<?> writer : writers) {
        writer.get();
      }

      new Figure(backend + ", leader killed under load: another leads", Duration.ofSeconds(3))
          .check(Duration.ofNanos(elected - killed));
      System.out.printf(
          "[figure] %s, leader killed under load: every writer writes again after %d ms,"
              + " %d writes acknowledged%n",
          backend,
          Duration.ofNanos(written - killed).toMillis(),
          countingWriters.stream().mapToLong(counter -> counter.acknowledged.get()).sum());
      assertThat(countingWriters)
          .allSatisfy(
              counter ->
                  assertThat(counter.stored())
                      .as(counter.key)
                      .isGreaterThanOrEqualTo(counter.acknowledged.get()));
    } finally {
      threads.shutdownNow();
    }
  }

  /** Writes increasing numbers to its own key until it is stopped. */
  private static final class CountingWriter implements Runnable {
    private final KvClient kv;
    private final String key;
    private final AtomicLong acknowledged = new AtomicLong();
    private volatile boolean isStopping;

    CountingWriter(KvClient kv, String key) {
      // The timeout is so long that the outcome of each write is decided before the next one is
      // sent.
      this.kv = kv.with(call -> call.timeout(Duration.ofMinutes(1)));
      this.key = key;
    }

    @Override
    public void run() {
      for (long number = 1; !isStopping; number++) {
        try {
          kv.put(key, Long.toString(number));
          acknowledged.set(number);
        } catch (EtcdException e) {
          // a write that was not acknowledged may be lost
        }
      }
    }

    long stored() {
      return Long.parseLong(kv.get(key).orElseThrow().value().utf8());
    }
  }
}
