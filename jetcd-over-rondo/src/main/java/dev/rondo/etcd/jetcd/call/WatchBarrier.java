package dev.rondo.etcd.jetcd.call;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.api.internal.units.DurationText;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus.State;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.time.SerialExecutor;
import dev.rondo.etcd.balancer.internal.time.Timer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Holds calls back until the server has the watches that were started before them. So a watch sees
 * what its client writes next, and misses nothing after what it reads next. Held calls start in
 * their order. Safe for use by many threads.
 */
public final class WatchBarrier {
  private static final Duration TICK = Duration.ofMillis(100);

  /** How long a watch may hold calls back while an endpoint is connected: five seconds. */
  private static final int MAX_TICKS = 50;

  private final Connection connection;
  private final Calls calls;
  private final SerialExecutor tasks;
  private final AtomicInteger size = new AtomicInteger(); // includes entries on their way

  // confined to the tasks
  private final Queue<CompletableFuture<?>> entries = new ArrayDeque<>(); // watches and held calls
  private int ticks; // for which the first entry has waited
  private boolean isTicking;

  /** Creates the barrier of a client that makes these calls. */
  public WatchBarrier(Connection connection, Calls calls) {
    this.connection = connection;
    this.calls = calls;
    this.tasks = new SerialExecutor(calls.background().executor());
  }

  /** Holds later calls back until {@code creation} has ended. */
  public void await(CompletableFuture<?> creation) {
    add(creation);
    var unused = creation.whenCompleteAsync((watch, failure) -> release(), tasks);
  }

  /** Starts a call in its turn. It fails if that does not come within {@code timeout}. */
  <T> CompletableFuture<T> pass(Supplier<CompletableFuture<T>> operation, Duration timeout) {
    if (size.get() == 0) {
      return operation.get();
    }
    HeldCall<T> held = new HeldCall<>(operation);
    calls
        .scheduler()
        .unlessDone(held, Timer.nanos(timeout), () -> held.failUnlessStarted(late(timeout)));
    add(held);
    return held;
  }

  private EtcdException late(Duration timeout) {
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
      // A close drops the timer, but ends the creations.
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
