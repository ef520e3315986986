package dev.rondo.etcd.jetcd.call;

import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus.State;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.runtime.SerialExecutor;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Delays each call until the server has created all watches that the client started before that
 * call. Delayed calls start in their original order. Thread-safe.
 *
 * <p>jetcd applications expect a new watch to see their next write, and to miss no change that
 * follows their next read. Without the barrier, the call could go to another member and overtake
 * the watch's creation.
 */
public final class WatchBarrier {
  private static final Duration TICK = Duration.ofMillis(100);

  /**
   * Limits how long one watch can delay calls while an endpoint is connected: 50 ticks, or 5 s. All
   * delayed calls are then sent anyway.
   */
  private static final int MAX_TICKS = 50;

  private final Connection connection;
  private final Calls calls;
  private final SerialExecutor tasks;
  // The number of entries, including those that have been submitted to the executor but are not in
  // the queue yet.
  private final AtomicInteger size = new AtomicInteger();

  // The remaining fields are accessed only on the tasks executor. An entry is either a watch
  // creation or a delayed call.
  private final Queue<CompletableFuture<?>> entries = new ArrayDeque<>();
  private int ticks; // how long the first entry has waited while an endpoint was connected
  private boolean isTicking;

  /** Creates the barrier for one jetcd client. */
  public WatchBarrier(Connection connection, Calls calls) {
    this.connection = connection;
    this.calls = calls;
    this.tasks = new SerialExecutor(calls.background().executor());
  }

  /**
   * Delays later calls until a watch's {@code creation} has succeeded or failed. Does not block.
   */
  public void await(CompletableFuture<?> creation) {
    add(creation);
    var unused = creation.whenCompleteAsync((watch, failure) -> release(), tasks);
  }

  /**
   * Starts a call as soon as no earlier watch or call is pending. The call fails if it cannot start
   * within {@code timeout}.
   */
  <T> CompletableFuture<T> pass(Supplier<CompletableFuture<T>> operation, Duration timeout) {
    if (size.get() == 0) {
      return operation.get();
    }
    HeldCall<T> held = new HeldCall<>(operation);
    calls
        .scheduler()
        .unlessDone(
            held, Timer.nanos(timeout), () -> held.failUnlessStarted(timeoutFailure(timeout)));
    add(held);
    return held;
  }

  private EtcdException timeoutFailure(Duration timeout) {
    String detail =
        "not sent, because the call had to wait for an earlier watch, which was not created within "
            + DurationText.of(timeout);
    return calls
        .outage("call", timeout)
        .orElseGet(() -> calls.timedOut("call", WriteOutcome.NOT_APPLIED, detail, null));
  }

  private void add(CompletableFuture<?> entry) {
    size.incrementAndGet();
    tasks.execute(
        () -> {
          entries.add(entry);
          release();
        });
  }

  private void release() {
    while (!entries.isEmpty()
        && (entries.element() instanceof HeldCall || entries.element().isDone())) {
      releaseFirst();
    }
    if (!entries.isEmpty() && !isTicking) {
      isTicking = true;
      // Closing the connection drops this timer. No call gets stuck, because closing also fails the
      // watch creations, which releases the calls.
      calls.scheduler().after(TICK.toNanos(), tasks::executeInline, this::tick);
    }
  }

  private void releaseFirst() {
    ticks = 0;
    if (entries.remove() instanceof HeldCall<?> call) {
      call.start();
    }
    size.decrementAndGet();
  }

  private void tick() {
    isTicking = false;
    ticks = anyEndpointIs(State.CONNECTED) ? ticks + 1 : 0;
    boolean failsFast =
        !calls.settings().isWaitForReady()
            && !anyEndpointIs(State.CONNECTED)
            && !anyEndpointIs(State.CONNECTING);
    if (ticks >= MAX_TICKS || failsFast) {
      while (!entries.isEmpty()) {
        releaseFirst();
      }
    }
    release();
  }

  private boolean anyEndpointIs(State state) {
    return connection.endpoints().stream().anyMatch(endpoint -> endpoint.state() == state);
  }
}
