package dev.rondo.etcd.kv.cache.sync;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.api.internal.units.DurationText;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.time.Backoff;
import dev.rondo.etcd.balancer.internal.time.Durations;
import dev.rondo.etcd.balancer.internal.time.TaskLoop;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.kv.cache.CacheSnapshot;
import dev.rondo.etcd.kv.range.SlotFilter;
import dev.rondo.etcd.kv.watch.stream.WatchHandle;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Completes the futures of callers that wait until a cache has reached a revision.
 *
 * <p>If the range does not change, the cache receives nothing that would advance its revision. So
 * while callers are waiting, this class alternates between two requests. The first is for a
 * progress notification from the server of the watch, which is cheap, but not supported by all etcd
 * versions. The second reads whether the range has changed since the latest snapshot. Safe for use
 * by multiple threads: all state is accessed only by tasks that run one at a time.
 */
final class CacheWaiters {
  /** etcd loads the whole range for a read, which a watch that is only late makes needless. */
  private static final Duration READ_DELAY_PER_1000_KEYS = Duration.ofMillis(10);

  private record Waiter(Revision revision, OperationFuture<CacheSnapshot> future) {}

  private final Calls calls;
  private final SlotFilter range;
  private final CacheContents contents;
  private final WatchHandle watch;
  private final TaskLoop tasks;
  private final Backoff backoff;

  private final Queue<Waiter> waiting = new PriorityQueue<>(Comparator.comparing(Waiter::revision));
  private final AtomicInteger unfinished = new AtomicInteger(); // waiters, queued or not
  private volatile int loadedEpoch; // of the store, when the contents were last loaded
  private @Nullable Timer progressTimer; // for the next request
  private boolean isReadNext; // instead of a progress request
  private @Nullable CompletableFuture<Revision> read; // in flight
  private @Nullable Throwable lastFailure; // of the last read; null if it succeeded
  private @Nullable Supplier<EtcdException> end;

  CacheWaiters(Calls calls, SlotFilter range, CacheContents contents, WatchHandle watch) {
    this.calls = calls;
    this.range = range;
    this.contents = contents;
    this.watch = watch;
    this.backoff = new Backoff(calls.scheduler());
    this.tasks = new TaskLoop(calls.scheduler(), () -> {});
  }

  /**
   * Returns a snapshot once the cache has reached {@code revision}.
   *
   * @param completion the executor on which the future completes
   */
  CompletableFuture<CacheSnapshot> whenAtLeast(Revision revision, Executor completion) {
    Objects.requireNonNull(revision, "revision");
    HeldSnapshot now = current();
    if (now != null && now.revision().compareTo(revision) >= 0) {
      return CompletableFuture.completedFuture(now);
    }
    var future =
        new OperationFuture<CacheSnapshot>(
            "cache", WriteOutcome.NOT_APPLIED, calls.scheduler(), completion);
    Waiter waiter = new Waiter(revision, future);
    future.onAbandoned(() -> tasks.execute(() -> remove(waiter)));
    unfinished.incrementAndGet(); // before add() checks the contents again
    var unused = future.whenComplete((reached, failure) -> unfinished.decrementAndGet());
    tasks.execute(() -> add(waiter));
    return future;
  }

  /**
   * Returns the latest snapshot, unless its store was replaced. The response to the caller's own
   * write may show that before the watch hears of it.
   */
  @Nullable HeldSnapshot current() {
    return loadedEpoch == calls.history().latest().epoch() ? contents.current() : null;
  }

  /** Called when the whole range was loaded. */
  void loaded() {
    loadedEpoch = calls.history().latest().epoch();
  }

  /** Called when the contents may have advanced. Cheap if no caller is waiting. */
  void wake() {
    if (unfinished.get() > 0) {
      tasks.execute(this::advanced);
    }
  }

  private void add(Waiter waiter) {
    if (end != null) {
      waiter.future.end(null, end.get());
      return;
    }
    if (waiter.future.isDone()) {
      return;
    }
    Duration timeout = calls.settings().timeout();
    waiter.future.startDeadline(tasks, timeout, () -> timedOut(waiter, timeout));
    waiting.add(waiter);
    advanced();
    if (!waiting.isEmpty() && progressTimer == null && read == null) {
      scheduleProgressRequest();
    }
  }

  private void advanced() {
    HeldSnapshot now = current();
    for (Waiter first = waiting.peek();
        now != null && first != null && first.revision.compareTo(now.revision()) <= 0;
        first = waiting.peek()) {
      waiting.remove();
      first.future.end(now, null);
    }
    if (waiting.isEmpty()) {
      stopRequests();
    }
  }

  private void scheduleProgressRequest() {
    progressTimer = tasks.after(backoff.next().plus(readDelay()), this::requestProgress);
  }

  private Duration readDelay() {
    HeldSnapshot now = current();
    if (!isReadNext || now == null) {
      return Duration.ZERO;
    }
    Duration delay = READ_DELAY_PER_1000_KEYS.multipliedBy(now.keys().size() / 1000);
    Duration most = calls.settings().timeout().dividedBy(4);
    return Durations.min(delay, most);
  }

  private void requestProgress() {
    progressTimer = null;
    HeldSnapshot now = current();
    if (isReadNext && now != null) {
      read(now);
    } else {
      watch.requestProgress();
      isReadNext = true;
      scheduleProgressRequest();
    }
  }

  /**
   * Reads whether the range has changed since {@code now}. If not, the cache advances; otherwise
   * the changes arrive through the watch.
   */
  private void read(HeldSnapshot now) {
    CompletableFuture<Revision> asked = range.unchangedUntil(now.revision(), now.keys().size());
    read = asked;
    var unused =
        asked.whenComplete(
            (until, failure) -> tasks.execute(() -> readCompleted(asked, now, until, failure)));
  }

  private void readCompleted(
      CompletableFuture<Revision> asked,
      HeldSnapshot before,
      @Nullable Revision until,
      @Nullable Throwable failure) {
    if (read != asked) {
      return;
    }
    read = null;
    lastFailure = failure;
    isReadNext = false;
    if (until != null) {
      contents.advance(before, until); // does nothing if the range has changed
    }
    advanced();
    if (!waiting.isEmpty()) {
      scheduleProgressRequest();
    }
  }

  private void stopRequests() {
    Timer.stop(progressTimer);
    progressTimer = null;
    if (read != null) {
      CompletableFuture<Revision> left = read;
      read = null;
      left.cancel(true);
    }
    isReadNext = false;
    lastFailure = null;
    backoff.reset();
  }

  private void timedOut(Waiter waiter, Duration timeout) {
    String detail =
        "revision %s was not reached within %s; the cache is at revision %s"
            .formatted(waiter.revision, DurationText.of(timeout), contents.revision());
    Throwable last = lastFailure != null ? lastFailure : watch.loadFailure().orElse(null);
    EtcdException failure =
        calls.timedOut("cache", WriteOutcome.NOT_APPLIED, contents.explain(detail), last);
    remove(waiter);
    waiter.future.end(null, failure);
  }

  private void remove(Waiter waiter) {
    waiter.future.stopDeadline();
    waiting.remove(waiter);
    if (waiting.isEmpty()) {
      stopRequests();
    }
  }

  /** Called when the cache is over. Fails all waiting callers, and all later ones. */
  void end(Supplier<EtcdException> reason) {
    tasks.executeInline(
        () -> {
          end = reason;
          List<Waiter> left = List.copyOf(waiting);
          waiting.clear();
          stopRequests();
          left.forEach(waiter -> waiter.future.end(null, reason.get()));
        });
  }
}
