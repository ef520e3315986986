package dev.rondo.etcd.kv.cache.sync;

import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.runtime.Backoff;
import dev.rondo.etcd.balancer.internal.runtime.Durations;
import dev.rondo.etcd.balancer.internal.runtime.TaskLoop;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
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
 * Implements {@code awaitRevision} and {@code whenAtLeast}: completes each caller's future once the
 * cache has reached the requested revision.
 *
 * <p>If nothing in the range changes, the watch delivers nothing that would advance the cache's
 * revision. So while callers are waiting, this class alternates between two requests. First it asks
 * for a progress notification on the watch, which is cheap, but which not all etcd versions
 * support. Then it sends a read that checks whether the range has changed since the latest
 * snapshot.
 *
 * <p>Thread-safe: the non-volatile state is confined to a {@link TaskLoop}.
 */
final class CacheWaiters {
  /**
   * The extra delay before the read that checks for changes, for each 1,000 cached keys. That read
   * makes etcd load the whole range, which is wasted work if the watch is merely a little late. So
   * the larger the range, the more time the watch gets.
   */
  private static final Duration READ_DELAY_PER_1000_KEYS = Duration.ofMillis(10);

  private record Waiter(Revision revision, OperationFuture<CacheSnapshot> future) {}

  private final Calls calls;
  private final SlotFilter range;
  private final CacheContents contents;
  private final WatchHandle watch;
  private final TaskLoop tasks;
  private final Backoff backoff;

  private final Queue<Waiter> waiting = new PriorityQueue<>(Comparator.comparing(Waiter::revision));
  private final AtomicInteger unfinished = new AtomicInteger(); // waiters, even if not yet queued
  private volatile int loadedEpoch; // the store's epoch at the last load
  private @Nullable Timer progressTimer; // for the next request
  private boolean isReadNext; // whether the next request is a read, not a progress request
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
    TreeSnapshot now = current();
    if (now != null && now.revision().compareTo(revision) >= 0) {
      return CompletableFuture.completedFuture(now);
    }
    var future =
        new OperationFuture<CacheSnapshot>(
            "cache", WriteOutcome.NOT_APPLIED, calls.scheduler(), completion);
    Waiter waiter = new Waiter(revision, future);
    future.onAbandoned(() -> tasks.execute(() -> remove(waiter)));
    unfinished.incrementAndGet(); // must precede add()'s check, or a wake() could be lost
    var unused = future.whenComplete((reached, failure) -> unfinished.decrementAndGet());
    tasks.execute(() -> add(waiter));
    return future;
  }

  /**
   * Returns the latest snapshot; null if there is none, or if etcd's store has been replaced since
   * it was loaded. This method also checks the connection's store epoch, because the response to
   * the caller's own write can reveal a replaced store before the watch notices it.
   */
  @Nullable TreeSnapshot current() {
    return loadedEpoch == calls.history().latest().epoch() ? contents.current() : null;
  }

  /** Records the store's current epoch. Called when the whole range has been loaded. */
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
    TreeSnapshot now = current();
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
    TreeSnapshot now = current();
    if (!isReadNext || now == null) {
      return Duration.ZERO;
    }
    Duration delay = READ_DELAY_PER_1000_KEYS.multipliedBy(now.keys().size() / 1000);
    Duration most = calls.settings().timeout().dividedBy(4);
    return Durations.min(delay, most);
  }

  private void requestProgress() {
    progressTimer = null;
    TreeSnapshot now = current();
    if (isReadNext && now != null) {
      read(now);
    } else {
      watch.requestProgress();
      isReadNext = true;
      scheduleProgressRequest();
    }
  }

  /**
   * Asks etcd whether the range has changed since the snapshot {@code now}. If it has not, the
   * cache advances to etcd's revision. If it has, the watch will deliver the changes.
   */
  private void read(TreeSnapshot now) {
    CompletableFuture<Revision> asked = range.unchangedUntil(now.revision(), now.keys().values());
    read = asked;
    var unused =
        asked.whenComplete(
            (until, failure) -> tasks.execute(() -> readCompleted(asked, now, until, failure)));
  }

  private void readCompleted(
      CompletableFuture<Revision> asked,
      TreeSnapshot before,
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

  /** Fails all current and future waiters. Called when the cache is closed or has ended. */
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
