package dev.rondo.etcd.balancer.internal.runtime;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.FakeTime;
import dev.rondo.etcd.testing.Polling;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ElasticExecutorTest {
  private static final int FREE_WORKERS = Math.max(2, Runtime.getRuntime().availableProcessors());

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Scheduler scheduler = Scheduler.start();

  @AfterEach
  void stopThreads() {
    threads.shutdownNow();
    scheduler.close();
  }

  @Test
  void aBurstOfTasksSharesABoundedNumberOfThreads() throws Exception {
    ElasticExecutor executor = new ElasticExecutor(threads, on(new FakeTime()));
    Set<Thread> used = ConcurrentHashMap.newKeySet();
    CountDownLatch begin = new CountDownLatch(1);
    CountDownLatch done = new CountDownLatch(1_000);
    for (int i = 0; i < 1_000; i++) {
      executor.execute(
          () -> {
            await(begin);
            used.add(Thread.currentThread());
            done.countDown();
          });
    }
    begin.countDown();

    assertThat(done.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
    assertThat(used).hasSizeLessThanOrEqualTo(FREE_WORKERS);
  }

  @Test
  void tasksThatWaitForEachOtherAllRun() throws Exception {
    ElasticExecutor executor = new ElasticExecutor(threads, scheduler);
    int count = 300;
    CyclicBarrier all = new CyclicBarrier(count + 1);
    for (int i = 0; i < count; i++) {
      executor.execute(() -> await(all));
    }

    all.await(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  @Test
  void blockedTasksDoNotReduceTheWorkersAvailableToLaterTasks() throws Exception {
    FakeTime time = new FakeTime();
    ElasticExecutor executor = new ElasticExecutor(threads, on(time));
    CountDownLatch end = new CountDownLatch(1);
    CountDownLatch blocked = new CountDownLatch(10 * FREE_WORKERS);
    for (int i = 0; i < 10 * FREE_WORKERS; i++) {
      executor.execute(
          () -> {
            blocked.countDown();
            await(end);
          });
    }
    Polling.await(
        "all tasks run",
        Duration.ofSeconds(10),
        () -> {
          time.advance(Duration.ofMillis(10));
          return blocked.getCount() == 0;
        });
    // When a worker finds the queue empty, the executor assumes that all other workers are blocked,
    // and raises its limit accordingly.
    runAll(executor, 1);

    CyclicBarrier free = new CyclicBarrier(FREE_WORKERS + 1);
    for (int i = 0; i < FREE_WORKERS; i++) {
      executor.execute(() -> await(free));
    }

    // All these tasks run although the fake time does not advance, so no timer adds workers.
    free.await(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    end.countDown();
  }

  @Test
  void aTaskThatThrowsStopsNoOther() throws Exception {
    ElasticExecutor executor = new ElasticExecutor(threads, on(new FakeTime()));
    List<Throwable> reported = new CopyOnWriteArrayList<>();
    for (int i = 0; i < 2 * FREE_WORKERS; i++) {
      executor.execute(
          () -> {
            Thread.currentThread().setUncaughtExceptionHandler((thread, e) -> reported.add(e));
            Thread.currentThread().interrupt();
            throw new IllegalStateException("intended");
          });
    }

    runAll(executor, 100);
    Polling.await( // another worker may still be reporting the last exception
        "all are reported", Duration.ofSeconds(10), () -> reported.size() >= 2 * FREE_WORKERS);
    assertThat(reported).hasSize(2 * FREE_WORKERS);
  }

  @Test
  void noTaskWaitsForAnotherAfterTheClose() throws Exception {
    FakeTime time = new FakeTime();
    ElasticExecutor executor = new ElasticExecutor(threads, on(time));
    int count = 10 * FREE_WORKERS;
    CyclicBarrier all = new CyclicBarrier(2 * count + 1);
    for (int i = 0; i < count; i++) {
      executor.execute(() -> await(all));
    }
    time.shutdown();

    executor.close();
    for (int i = 0; i < count; i++) {
      executor.execute(() -> await(all));
    }

    all.await(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  private static void runAll(ElasticExecutor executor, int count) throws InterruptedException {
    CountDownLatch done = new CountDownLatch(count);
    for (int i = 0; i < count; i++) {
      executor.execute(
          () -> {
            assertThat(Thread.currentThread().isInterrupted()).isFalse();
            done.countDown();
          });
    }
    assertThat(done.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // the test is over
    }
  }

  private static void await(CyclicBarrier barrier) {
    try {
      barrier.await();
    } catch (Exception e) {
      throw new IllegalStateException("the test is over", e);
    }
  }

  private static Scheduler on(FakeTime time) {
    return new ExecutorScheduler(time, time::nanoTime, () -> 0);
  }
}
