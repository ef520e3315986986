package dev.rondo.etcd.integration.overload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.timing.Figure;
import dev.rondo.etcd.testing.timing.Measured;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the values which wait at a frozen leader do not delay the failover. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#all")
@Measured
@Timeout(120)
class BusyWriterTest {
  private static final int PUTS = 50;
  private static final Duration FAILOVER = Duration.ofSeconds(2);

  @Parameter EtcdBackend backend;
  private final ScheduledExecutorService writers = Executors.newScheduledThreadPool(16);
  private final List<CompletableFuture<Duration>> puts = new CopyOnWriteArrayList<>();
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final AtomicInteger successes = new AtomicInteger();

  @Test
  void fiftyPutsASecondGoOnWhileTheLeaderIsFrozen() {
    freezeLeader(
        "50 puts of 2 kB a second", etcd -> every(20, () -> puts.add(put(etcd.kv(), 2_000))));
  }

  @Test
  @FullRun.Scenarios
  void sixteenCallersGoOnWhileTheLeaderIsFrozen() {
    freezeLeader(
        "16 callers with 20 kB",
        etcd -> {
          KvClient kv = etcd.kv().with(call -> call.timeout(FAILOVER.multipliedBy(3)));
          for (int i = 0; i < 16; i++) {
            every(200, () -> putAndWait(kv, 20_000));
          }
        });
  }

  private void freezeLeader(String load, Consumer<Etcd> startWriters) {
    try (EtcdCluster cluster = backend.cluster().members(3).start();
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      startWriters.accept(etcd);
      awaitMorePuts();

      cluster.leader().pause();
      awaitMorePuts();

      Duration longest = Collections.max(puts.stream().map(CompletableFuture::join).toList());
      new Figure("longest put at a frozen leader, " + load, FAILOVER).check(longest);
      assertThat(failures)
          .allMatch(OutcomeUnknownException.class::isInstance)
          .map(failure -> ((EtcdException) failure).code())
          .doesNotContain(Code.DEADLINE_EXCEEDED);
    } finally {
      writers.shutdownNow();
    }
  }

  private void awaitMorePuts() {
    successes.set(0);
    await("successful puts").until(() -> successes.get() >= PUTS);
  }

  private void every(long millis, Runnable write) {
    var unused = writers.scheduleWithFixedDelay(write, 0, millis, TimeUnit.MILLISECONDS);
  }

  private void putAndWait(KvClient kv, int bytes) {
    CompletableFuture<Duration> put = put(kv, bytes);
    puts.add(put);
    put.join();
  }

  /** Returns how long the put takes to succeed or fail. */
  private CompletableFuture<Duration> put(KvClient kv, int bytes) {
    long start = System.nanoTime();
    return kv.async()
        .put("key", "x".repeat(bytes))
        .handle(
            (result, failure) -> {
              if (failure == null) {
                successes.incrementAndGet();
              } else {
                failures.add(failure);
              }
              return Duration.ofNanos(System.nanoTime() - start);
            });
  }
}
