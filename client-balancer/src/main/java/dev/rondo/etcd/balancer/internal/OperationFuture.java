package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.observed.ObservedCall;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.internal.time.TaskLoop;
import dev.rondo.etcd.balancer.internal.time.Timer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The future that the caller of an operation holds. It ends in one of three ways:
 *
 * <ul>
 *   <li>Its owner calls {@link #end}, when the work is done or {@linkplain #startDeadline time is
 *       up}.
 *   <li>The caller cancels or completes it, as {@code orTimeout} does. Then the {@linkplain #step
 *       step in flight} is cancelled, and {@linkplain #onAbandoned what the caller will not get} is
 *       released.
 *   <li>A blocked caller stops waiting. That cancels it as well, and {@link #abandoned} says what
 *       may have happened.
 * </ul>
 *
 * <p>{@link Operations} makes one of two calls, and {@link SharedDeadline} gives several calls one
 * timeout. Subclasses add what else must be stopped, and what they know of the outcome.
 */
public class OperationFuture<T extends @Nullable Object> extends CompletableFuture<T>
    implements Blocking.Awaited {
  private final String operation;
  private final WriteOutcome outcome;
  private final @Nullable Scheduler scheduler; // null if only the steps have one
  private final Executor completion;
  private volatile @Nullable Future<?> step;
  private volatile @Nullable Runnable onAbandoned;
  private volatile @Nullable Timer deadline;

  // The owner may end this future before it is observed. Whoever writes second reports the end.
  private volatile @Nullable ObservedCall observed;
  private final AtomicReference<@Nullable OwnersEnd> ownersEnd = new AtomicReference<>();

  private record OwnersEnd(@Nullable Throwable failure) {
    static final OwnersEnd SUCCESS = new OwnersEnd(null);
  }

  /**
   * Creates a future.
   *
   * @param operation the name of the operation, for the exception if the caller stops waiting
   * @param outcome the outcome in that exception, unless a step knows it
   * @param scheduler on whose clock a blocked caller waits; null for that of the step in flight
   * @param completion completes the future
   */
  public OperationFuture(
      String operation, WriteOutcome outcome, @Nullable Scheduler scheduler, Executor completion) {
    this.operation = operation;
    this.outcome = outcome;
    this.scheduler = scheduler;
    this.completion = completion;
  }

  /** Starts an operation, and ends {@code call} with it, before the future's callbacks run. */
  public static <T extends @Nullable Object> CompletableFuture<T> observed(
      ObservedCall call, Supplier<CompletableFuture<T>> start) {
    CompletableFuture<T> future;
    try {
      future = start.get();
    } catch (RuntimeException | Error e) {
      call.end(e);
      throw e;
    }
    if (future instanceof OperationFuture<T> operation) {
      operation.observed = call;
      operation.reportOwnersEnd();
    }
    boolean reportsItself = future instanceof OperationFuture && !future.isDone();
    var unused =
        future.whenComplete(
            (result, failure) -> {
              if (!reportsItself) {
                call.end(failure);
              }
              call.delivered();
            });
    return future;
  }

  private void reportOwnersEnd() {
    ObservedCall call = observed;
    OwnersEnd end = ownersEnd.get();
    if (call != null && end != null && !isDone()) {
      call.end(end.failure());
    }
  }

  private void reportCallersEnd(@Nullable Throwable failure) {
    ObservedCall call = observed;
    if (call != null && call.isOpen()) {
      Throwable cause = Objects.requireNonNullElseGet(failure, CancellationException::new);
      call.end(
          cause instanceof EtcdException
              ? cause
              : abandonment(Code.CANCELLED, "the caller gave up", cause));
    }
  }

  /** Returns the name of the operation. */
  public final String operation() {
    return operation;
  }

  /** Makes {@code next} the step in flight, and returns it. Cancels it if this future has ended. */
  public final <F extends Future<?>> F step(F next) {
    step = next;
    if (isDone()) { // perhaps concurrently, before the caller could see this step
      next.cancel(false);
    }
    return next;
  }

  /**
   * Sets what runs if the caller gives up, by ending this future in any way or by an interrupt. It
   * may run twice. To be called before the caller gets this future.
   */
  public final void onAbandoned(Runnable action) {
    onAbandoned = action;
  }

  /** Runs {@code timedOut} unless {@link #end} is called in time. To be called by a task. */
  public final void startDeadline(TaskLoop tasks, Duration timeout, Runnable timedOut) {
    deadline = tasks.after(timeout, timedOut);
  }

  /** Stops the deadline of a caller that no longer waits. */
  public final void stopDeadline() {
    Timer.stop(deadline);
  }

  /** Ends this future, with {@code failure} unless that is null. Only the first end counts. */
  public final void end(@Nullable T result, @Nullable Throwable failure) {
    stopDeadline();
    OwnersEnd end = failure == null ? OwnersEnd.SUCCESS : new OwnersEnd(failure);
    if (!ownersEnd.compareAndSet(null, end)) {
      return; // or it could overtake the first one, which the observers have got
    }
    reportOwnersEnd();
    completion.execute(
        () -> {
          if (failure == null) {
            super.complete(result);
          } else {
            super.completeExceptionally(failure);
          }
        });
  }

  /** Fails this future and stops its work, unless it has ended when its executor gets to it. */
  public final void abort(Supplier<EtcdException> reason) {
    completion.execute(
        () -> {
          if (ownersEnd.get() != null) {
            return;
          }
          EtcdException failure = reason.get();
          if (ownersEnd.compareAndSet(null, new OwnersEnd(failure))) {
            reportOwnersEnd();
            completeExceptionally(failure);
          }
        });
  }

  @Override
  public final boolean cancel(boolean mayInterruptIfRunning) {
    return isDone() ? isCancelled() : stopIf(super.cancel(mayInterruptIfRunning), null);
  }

  @Override
  public final boolean complete(T value) {
    return stopIf(super.complete(value), null);
  }

  @Override
  public final boolean completeExceptionally(Throwable failure) {
    return stopIf(super.completeExceptionally(failure), failure);
  }

  @Override
  public final CompletableFuture<T> completeAsync(
      Supplier<? extends T> supplier, Executor executor) {
    var unused =
        supplyAsync(supplier, executor)
            .handle(
                (value, failure) ->
                    failure == null ? complete(value) : completeExceptionally(failure));
    return this;
  }

  private boolean stopIf(boolean isEndedByCaller, @Nullable Throwable failure) {
    if (isEndedByCaller) {
      stopWork();
      reportCallersEnd(failure);
      release();
    }
    return isEndedByCaller;
  }

  /** Cancels the step in flight, because the caller has ended this future. May be called twice. */
  protected void stopWork() {
    Future<?> current = step;
    if (current != null) {
      current.cancel(false);
    }
  }

  private void release() {
    Runnable action = onAbandoned;
    if (action != null) {
      action.run();
    }
  }

  @Override
  public final EtcdException abandoned(Code code, String detail, Throwable cause) {
    if (!isCompletedExceptionally()) { // the result has arrived in the meantime
      release();
    }
    return abandonment(code, detail, cause);
  }

  /** Returns the exception for a caller that has stopped waiting. */
  protected EtcdException abandonment(Code code, String detail, Throwable cause) {
    return step instanceof Blocking.Awaited call
        ? call.abandoned(code, detail, cause)
        : EtcdException.of(code, outcome, operation, detail, cause);
  }

  @Override
  public long nanosLeft() {
    return step instanceof Blocking.Awaited call ? call.nanosLeft() : Long.MAX_VALUE;
  }

  @Override
  public final @Nullable Scheduler scheduler() {
    return scheduler == null && step instanceof Blocking.Awaited call
        ? call.scheduler()
        : scheduler;
  }
}
