package dev.rondo.etcd.benchmarks.load;

import dev.rondo.etcd.benchmarks.cost.Target;
import dev.rondo.etcd.benchmarks.load.Job.Pace;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The callers of one turn, which start and stop together. It runs only once. */
final class ClosedLoop {
  private static final long DRAIN_SECONDS = 600; // one call may read millions of keys

  /** The time between the calls of all paced callers together: 400 calls per second. */
  private static final long PACE_NANOS = 2_500_000;

  private final List<Caller> callers;
  private final int expected;
  private volatile boolean isOver;

  /** Starts one call, and reports its end to the listener. */
  @FunctionalInterface
  interface CallStarter {
    void start(Target.CompletionListener listener) throws Exception;
  }

  /**
   * Creates one caller for each of {@code calls}.
   *
   * @param expected the number that each call must report
   */
  ClosedLoop(List<CallStarter> calls, int expected) {
    this.callers = calls.stream().map(Caller::new).toList();
    this.expected = expected;
  }

  /** As {@link #run}. The callback of each call starts the next call. */
  LoadReport runChained(long millis)
      throws InterruptedException, ExecutionException, TimeoutException {
    return run(millis, caller -> caller.call(caller::chain));
  }

  /** As {@link #run}, with a thread for each caller. */
  LoadReport runOnThreads(long millis, Pace pace)
      throws InterruptedException, ExecutionException, TimeoutException {
    CompletableFuture<Long> begin = new CompletableFuture<>();
    callers.forEach(caller -> new Thread(() -> caller.loop(begin.join(), pace)).start());
    return run(millis, caller -> begin.complete(System.nanoTime()));
  }

  /**
   * Makes calls for {@code millis}, and waits for the last responses. Each caller makes at least
   * one call.
   *
   * @throws ExecutionException if a call has failed
   */
  private LoadReport run(long millis, Consumer<Caller> start)
      throws InterruptedException, ExecutionException, TimeoutException {
    long jitBefore = jitNanos();
    long cpuBefore = cpuNanos();
    long begin = System.nanoTime();
    callers.forEach(start);
    Thread.sleep(millis);
    isOver = true;
    for (Caller caller : callers) {
      caller.end.get(DRAIN_SECONDS, TimeUnit.SECONDS);
    }
    long elapsed = System.nanoTime() - begin;
    long cpu = cpuNanos() - cpuBefore;
    long jit = jitNanos() - jitBefore;
    long[] times = callers.stream().flatMapToLong(each -> each.times.build()).sorted().toArray();
    return new LoadReport(times.length, elapsed, cpu, times[(int) (times.length * 99L / 100)], jit);
  }

  private static long cpuNanos() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
  }

  private static long jitNanos() {
    return ManagementFactory.getCompilationMXBean().getTotalCompilationTime() * 1_000_000;
  }

  /** One caller. It makes one call at a time, so one thread at a time uses it. */
  private final class Caller {
    private final CallStarter starter;
    private final LongStream.Builder times = LongStream.builder();
    private final CompletableFuture<@Nullable Void> end = new CompletableFuture<>();

    Caller(CallStarter starter) {
      this.starter = starter;
    }

    void chain() {
      if (!end.isDone()) {
        call(this::chain);
      }
    }

    void loop(long begin, Pace pace) {
      long period = PACE_NANOS * callers.size();
      Semaphore ended = new Semaphore(0);
      while (!end.isDone()) {
        LockSupport.parkNanos(
            switch (pace) {
              case FLAT_OUT -> 0;
              case RANDOM -> ThreadLocalRandom.current().nextLong(2 * period);
              case BURSTS -> period - (System.nanoTime() - begin) % period;
            });
        call(ended::release);
        ended.acquireUninterruptibly();
      }
    }

    void call(Runnable next) {
      long begin = System.nanoTime();
      Target.CompletionListener listener =
          (result, failure) -> {
            times.add(System.nanoTime() - begin);
            if (failure != null) {
              end.completeExceptionally(failure);
            } else if (result != expected) {
              end.completeExceptionally(
                  new IllegalStateException("a call returned " + result + ", not " + expected));
            } else if (isOver) {
              end.complete(null);
            }
            next.run();
          };
      try {
        starter.start(listener);
      } catch (Exception e) {
        end.completeExceptionally(e);
        next.run();
      }
    }
  }
}
