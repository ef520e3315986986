package dev.rondo.etcd.kv.cache.sync;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Backoff;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.SerialExecutor;
import dev.rondo.etcd.balancer.internal.Timer;
import dev.rondo.etcd.kv.cache.CacheSnapshot;
import dev.rondo.etcd.kv.range.RangeReader;
import dev.rondo.etcd.kv.watch.Watch;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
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
  private final Calls calls;
  private final RangeReader reader;
  private final KeyRange range;
  private final CacheContents contents;
  private final Watch watch;
  private final SerialExecutor tasks;
  private final Backoff backoff = new Backoff(() -> ThreadLocalRandom.current().nextDouble());

  private final Queue<Waiter> waiting =
      new PriorityQueue<>(Comparator.comparing((Waiter waiter) -> waiter.revision));
  private final AtomicInteger unfinished = new AtomicInteger(); // waiters, queued or not
  private volatile int loadedEpoch; // of the store, when the contents were last loaded
  private @Nullable Timer progressTimer; // for the next request
  private boolean isReadNext; // instead of a progress request
  private @Nullable CompletableFuture<Revision> read; // in flight
  private @Nullable Throwable lastFailure; // of the last read; null if it succeeded
  private @Nullable Supplier<EtcdException> end;

  CacheWaiters(
      Calls calls, RangeReader reader, KeyRange range, CacheContents contents, Watch watch) {
    this.calls = calls;
    this.reader = reader;
    this.range = range;
    this.contents = contents;
    this.watch = watch;
    this.tasks = new SerialExecutor(calls.scheduler());
  }

  /**
   * Returns a snapshot once the cache has reached {@code revision}.
   *
   * @param completion the executor on which the future completes
   */
  CompletableFuture<CacheSnapshot> whenAtLeast(Revision revision, Executor completion) {
    HeldSnapshot now = current();
    if (now != null && now.revision().compareTo(revision) >= 0) {
      return CompletableFuture.completedFuture(now);
    }
    Waiter waiter = new Waiter(revision, completion);
    unfinished.incrementAndGet(); // before add() checks the contents again
    var unused = waiter.whenComplete((reached, failure) -> unfinished.decrementAndGet());
    tasks.execute(() -> add(waiter));
    return waiter;
  }

  /**
   * Returns the latest snapshot, unless its store was replaced. The response to the caller's own
   * write may show that before the watch hears of it.
   */
  private @Nullable HeldSnapshot current() {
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
      finish(waiter, null, end.get());
      return;
    }
    if (waiter.isDone()) {
      return;
    }
    Duration timeout = calls.settings().timeout();
    waiter.deadline = after(timeout, () -> timedOut(waiter, timeout));
    waiting.add(waiter);
    advanced();
    if (!waiting.isEmpty() && progressTimer == null && read == null) {
      scheduleProgressRequest();
    }
  }

  private Timer after(Duration delay, Runnable task) {
    return tasks.schedule(calls.scheduler(), Timer.nanos(delay), task, () -> {});
  }

  private void advanced() {
    HeldSnapshot now = current();
    for (Waiter first = waiting.peek();
        now != null && first != null && first.revision.compareTo(now.revision()) <= 0;
        first = waiting.peek()) {
      waiting.remove();
      finish(first, now, null);
    }
    if (waiting.isEmpty()) {
      stopRequests();
    }
  }

  private void finish(
      Waiter waiter, @Nullable HeldSnapshot reached, @Nullable EtcdException failure) {
    Timer.stop(waiter.deadline);
    waiter.completion.execute(
        () -> {
          if (failure != null) {
            waiter.completeExceptionally(failure);
          } else {
            waiter.complete(reached);
          }
        });
  }

  private void scheduleProgressRequest() {
    progressTimer = after(backoff.next(), this::requestProgress);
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
    CompletableFuture<Revision> asked =
        reader.unchangedUntil(range, now.revision(), now.keys().size());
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
        "revision %s was not reached within %s; the cache is at %s"
            .formatted(waiter.revision, timeout, contents.revision());
    EtcdException failure =
        failure(Code.DEADLINE_EXCEEDED, calls.withReason(detail, lastFailure), lastFailure);
    remove(waiter);
    finish(waiter, null, failure);
  }

  private void remove(Waiter waiter) {
    Timer.stop(waiter.deadline);
    waiting.remove(waiter);
    if (waiting.isEmpty()) {
      stopRequests();
    }
  }

  private static EtcdException failure(Code code, String detail, @Nullable Throwable cause) {
    String where = cause instanceof EtcdException known ? known.endpoint().orElse(null) : null;
    var call = new EtcdException.Call("cache", where, 0);
    return EtcdException.of(code, WriteOutcome.NOT_APPLIED, call, detail, cause);
  }

  /** Called when the cache is over. Fails all waiting callers, and all later ones. */
  void end(Supplier<EtcdException> reason) {
    // On this thread, because the scheduler of a closed connection may discard pending tasks.
    tasks.executeInline(
        () -> {
          end = reason;
          List<Waiter> left = List.copyOf(waiting);
          waiting.clear();
          stopRequests();
          left.forEach(waiter -> finish(waiter, null, reason.get()));
        });
  }

  /** The future of a waiting caller. Cancelling it ends the wait. */
  private final class Waiter extends CompletableFuture<CacheSnapshot> implements Blocking.Awaited {
    private final Revision revision;
    private final Executor completion;
    private @Nullable Timer deadline; // accessed only by tasks

    Waiter(Revision revision, Executor completion) {
      this.revision = revision;
      this.completion = completion;
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
      boolean cancelled = super.cancel(mayInterruptIfRunning);
      if (cancelled) {
        tasks.execute(() -> remove(this));
      }
      return cancelled;
    }

    @Override
    public EtcdException abandoned(Code code, String detail, Throwable cause) {
      return Blocking.abandoned("cache", WriteOutcome.NOT_APPLIED, code, detail, cause);
    }
  }
}
