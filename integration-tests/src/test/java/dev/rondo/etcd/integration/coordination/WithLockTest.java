package dev.rondo.etcd.integration.coordination;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.coordination.CoordinationClient;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.coordination.Lock;
import dev.rondo.etcd.testing.ManualPage;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/** Cancels {@link Lock#withLockAsync} on real threads, directly and through Reactor. */
@Timeout(900)
class WithLockTest {
  /** So long that neither a timeout nor the expiry of a lease can remove a leaked key. */
  private static final Duration LONG = Duration.ofMinutes(30);

  private static final int CALLERS = 8;

  @AutoClose private final EtcdCluster cluster = EtcdBackend.any().cluster().start();
  @AutoClose private final Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build();
  @AutoClose private final Etcd other = Etcd.builder().endpoints(cluster.endpoints()).build();

  private final Set<String> inUse = ConcurrentHashMap.newKeySet();
  private final Queue<Object> violations = new ConcurrentLinkedQueue<>();
  private final AtomicInteger beforeTheWork = new AtomicInteger();
  private final AtomicInteger duringTheWork = new AtomicInteger();
  private final AtomicInteger afterTheWork = new AtomicInteger();
  private final CompletableFuture<String> reportText = new CompletableFuture<>();
  private final CompletableFuture<HeldLock> reporting = new CompletableFuture<>();

  @Test
  void randomCancellationsLeaveNoKeyAndNeverReleaseALockUnderItsWork() throws Exception {
    cancelAtRandomMoments(400);
  }

  @Test
  @FullRun.Heavy
  void twentyThousandRandomCancellationsLeaveNoKeyAndNeverReleaseALockUnderItsWork()
      throws Exception {
    cancelAtRandomMoments(20_000);

    assertThat(List.of(beforeTheWork, duringTheWork, afterTheWork))
        .allMatch(count -> count.get() > 1_000);
  }

  /** Each lock has two callers, in different clients. */
  private void cancelAtRandomMoments(int runs) throws Exception {
    List<Callable<Void>> callers = new ArrayList<>();
    for (int i = 0; i < CALLERS; i++) {
      String name = "locks/" + i / 2;
      Lock lock = (i % 2 == 0 ? etcd : other).coordination().withTtl(LONG).lock(name);
      callers.add(() -> runAndCancel(lock, name, runs / CALLERS));
    }
    ExecutorService threads = Executors.newFixedThreadPool(CALLERS);
    try {
      for (Future<Void> caller : threads.invokeAll(callers)) {
        caller.get();
      }
    } finally {
      threads.shutdownNow();
    }

    awaitNoKeys();
    await().until(inUse::isEmpty);
    assertThat(violations).isEmpty();
  }

  /** Adapts the range of the delay, so that about half of the runs reach their work. */
  private Void runAndCancel(Lock lock, String name, int runs) {
    double longestNanos = 10e6;
    for (int i = 0; i < runs; i++) {
      var begun = new CompletableFuture<CompletableFuture<Void>>();
      Runnable cancel =
          start(
              lock,
              i,
              held -> {
                CompletableFuture<Void> stage = work(held, name);
                begun.complete(stage);
                return stage;
              });
      LockSupport.parkNanos((long) ThreadLocalRandom.current().nextDouble(longestNanos));
      CompletableFuture<Void> stage = begun.getNow(null);

      cancel.run();

      (stage == null ? beforeTheWork : stage.isDone() ? afterTheWork : duringTheWork)
          .incrementAndGet();
      longestNanos = Math.min(200e6, longestNanos * (stage == null ? 1.05 : 0.95));
    }
    return null;
  }

  /** Starts a run, and returns one of the ways to give it up. */
  private static Runnable start(
      Lock lock, int number, Function<HeldLock, CompletableFuture<Void>> work) {
    if (number % 4 == 0) {
      return Mono.fromFuture(() -> lock.withLockAsync(LONG, work)).subscribe()::dispose;
    }
    CompletableFuture<Void> result = lock.withLockAsync(LONG, work);
    return switch (number % 4) {
      case 1 -> () -> result.cancel(true);
      case 2 -> () -> result.complete(null);
      default -> () -> result.completeExceptionally(new TimeoutException());
    };
  }

  /** Ends with a write that etcd applies only if the lock key still exists. */
  private CompletableFuture<Void> work(HeldLock held, String name) {
    if (!inUse.add(name)) {
      violations.add("two holders of " + name);
    }
    long pause = ThreadLocalRandom.current().nextLong(2_000_000);
    var stage =
        CompletableFuture.runAsync(() -> {}, CompletableFuture.delayedExecutor(pause, NANOSECONDS))
            .thenCompose(none -> held.kv().async().put("data/" + name, ""))
            .<Void>handle(
                (written, failure) -> {
                  if (failure != null || !held.isHeld()) {
                    violations.add(name + " was released under its work: " + failure);
                  }
                  inUse.remove(name);
                  return null;
                });
    return stage.copy(); // cancelling the copy cannot skip the check
  }

  private void awaitNoKeys() {
    await()
        .untilAsserted(() -> assertThat(etcd.kv().get(KeyRange.prefix("locks/")).kvs()).isEmpty());
  }

  @Test
  void theReactorSampleOfTheManualKeepsTheLockUntilItsWorkEnds() throws IOException {
    CoordinationClient coordination = etcd.coordination().withTtl(LONG);

    Lock lock = coordination.lock("locks/reports");
    Mono<String> report =
        Mono.fromFuture(
            () -> lock.withLockAsync(Duration.ofSeconds(30), held -> writeReport(held).toFuture()));

    Disposable subscription = report.subscribe();
    HeldLock holder = reporting.join();
    subscription.dispose();
    assertThat(holder.confirm()).isTrue();
    reportText.complete("2026-12");
    awaitNoKeys();
    assertThat(etcd.kv().get("last-report")).isPresent();

    assertThat(report.block()).isEqualTo("2026-12");
    assertThat(lock.holders()).isEmpty();

    String sample = new ManualPage(Path.of("../docs/guide/locks.md")).block("java", "Mono<");
    Path source = Path.of("src/test/java", getClass().getName().replace('.', '/') + ".java");
    assertThat(Files.readString(source)).containsIgnoringWhitespaces(sample);
  }

  private Mono<String> writeReport(HeldLock held) {
    reporting.complete(held);
    return Mono.fromFuture(reportText)
        .delayUntil(text -> Mono.fromFuture(held.kv().async().put("last-report", text)));
  }
}
