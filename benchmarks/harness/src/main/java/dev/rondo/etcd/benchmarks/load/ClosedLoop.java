package dev.rondo.etcd.benchmarks.load;

import dev.rondo.etcd.benchmarks.cost.Target;
import dev.rondo.etcd.benchmarks.load.LoadShape.LoadOperation;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The callers of one turn, which start and stop together. It runs only once. */
final class ClosedLoop {
  private static final long DRAIN_SECONDS = 30;

  private final boolean isGet;
  private final int valueBytes;
  private final List<CallChain> chains = new ArrayList<>();
  private volatile boolean isOver;

  ClosedLoop(LoadClient client, LoadShape shape) {
    this.isGet = shape.operation() == LoadOperation.GET;
    this.valueBytes = shape.valueBytes();
    for (int i = 0; i < shape.callers(); i++) {
      chains.add(new CallChain(client.target(LoadShape.key(i), shape.value())));
    }
  }

  /**
   * Makes calls for {@code millis}, and waits for the last responses.
   *
   * @throws ExecutionException if a call has failed
   */
  LoadReport run(long millis) throws InterruptedException, ExecutionException, TimeoutException {
    long jitBefore = jitNanos();
    long cpuBefore = cpuNanos();
    long begin = System.nanoTime();
    chains.forEach(CallChain::callNext);
    Thread.sleep(millis);
    isOver = true;
    for (CallChain chain : chains) {
      chain.end.get(DRAIN_SECONDS, TimeUnit.SECONDS);
    }
    long elapsed = System.nanoTime() - begin;
    long cpu = cpuNanos() - cpuBefore;
    long jit = jitNanos() - jitBefore;
    long[] times = chains.stream().flatMapToLong(chain -> chain.times.build()).sorted().toArray();
    return new LoadReport(times.length, elapsed, cpu, times[(int) (times.length * 99L / 100)], jit);
  }

  private static long cpuNanos() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
  }

  private static long jitNanos() {
    return ManagementFactory.getCompilationMXBean().getTotalCompilationTime() * 1_000_000;
  }

  /** One caller. The callback of each call makes the next, so one thread at a time uses it. */
  private final class CallChain implements Target.CompletionListener {
    private final Target target;
    private final LongStream.Builder times = LongStream.builder();
    private final CompletableFuture<@Nullable Void> end = new CompletableFuture<>();
    private long callBegin;

    CallChain(Target target) {
      this.target = target;
    }

    void callNext() {
      callBegin = System.nanoTime();
      try {
        if (isGet) {
          target.get(this);
        } else {
          target.put(this);
        }
      } catch (RuntimeException e) {
        end.completeExceptionally(e);
      }
    }

    @Override
    public void ended(int valueSize, @Nullable Throwable failure) {
      times.add(System.nanoTime() - callBegin);
      if (failure != null) {
        end.completeExceptionally(failure);
      } else if (isGet && valueSize != valueBytes) {
        end.completeExceptionally(new IllegalStateException("read " + valueSize + " bytes"));
      } else if (isOver) {
        end.complete(null);
      } else {
        callNext();
      }
    }
  }
}
