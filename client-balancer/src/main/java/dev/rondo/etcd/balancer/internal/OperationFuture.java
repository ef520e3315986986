package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.runtime.ObservedCall;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.balancer.internal.runtime.TaskLoop;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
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
 * The future that an asynchronous operation returns to its caller. Unlike a plain {@link
 * CompletableFuture}, it stops the underlying work if the caller gives up. In this class, the
 * <em>owner</em> is the code that carries out the operation, and a <em>step</em> is one of the
 * calls that the operation consists of.
 *
 * <p>The future completes in one of three ways:
 *
 * <ul>
 *   <li>The owner calls {@link #end}, because the work is done or {@linkplain #startDeadline the
 *       deadline has passed}.
 *   <li>The caller cancels or completes the future, for example through {@code orTimeout}. The
 *       {@linkplain #step step in flight} is then cancelled, and the {@linkplain #onAbandoned
 *       cleanup action} releases any result that the caller will not receive.
 *   <li>A caller that is blocked on the future stops waiting. This also cancels the future, and
 *       {@link #abandoned} returns an exception that says whether the request may have been
 *       applied.
 * </ul>
 *
 * <p>{@link Operations} chains two calls into one such future, and {@link SharedDeadline} gives
 * several calls a common timeout. A subclass overrides {@link #stopWork} if it has more work to
 * stop, and {@link #abandonment} if it knows more about the outcome.
 */
public class OperationFuture<T extends @Nullable Object> extends CompletableFuture<T>
    implements Blocking.Awaited {
  private final String operation;
  private final WriteOutcome outcome;
  private final @Nullable Scheduler scheduler; // null to use the current step's scheduler
  private final Executor completion;
  private volatile @Nullable Future<?> step;
  private volatile @Nullable Runnable onAbandoned;
  private volatile @Nullable Timer deadline;

  // The owner may call end() before this field is set. So both sides write their own field
  // (observed or ownersEnd) and then read the other, and whichever comes second notifies the
  // observers.
  private volatile @Nullable ObservedCall observed;
  private final AtomicReference<@Nullable OwnersEnd> ownersEnd = new AtomicReference<>();

  private record OwnersEnd(@Nullable Throwable failure) {
    static final OwnersEnd SUCCESS = new OwnersEnd(null);
  }

  /**
   * Creates a future.
   *
   * @param operation the name of the operation, for the exception that a caller gets if it stops
   *     waiting
   * @param outcome the write outcome to report in that exception, unless the step in flight
   *     provides the exception
   * @param scheduler the scheduler whose clock times the wait of a blocked caller; null to use the
   *     scheduler of the step in flight
   * @param completion the executor on which the future is completed
   */
  public OperationFuture(
      String operation, WriteOutcome outcome, @Nullable Scheduler scheduler, Executor completion) {
    this.operation = operation;
    this.outcome = outcome;
    this.scheduler = scheduler;
    this.completion = completion;
  }

  /**
   * Starts an operation with {@code start}, and returns its future. When the operation finishes,
   * its result is reported to the observers of {@code call}, before the future's callbacks run.
   */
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

  /**
   * Records {@code next} as the step in flight, and returns it. If this future is already done,
   * {@code next} is cancelled.
   */
  public final <F extends Future<?>> F step(F next) {
    step = next;
    if (isDone()) { // a concurrent cancel() may have missed this step
      next.cancel(false);
    }
    return next;
  }

  /**
   * Sets the cleanup action that runs if the caller gives up, which means that the caller cancels
   * or completes this future, or is interrupted while waiting for it. The action may run twice.
   * Call this method before handing the future to the caller.
   */
  public final void onAbandoned(Runnable action) {
    onAbandoned = action;
  }

  /**
   * Runs {@code timedOut} after {@code timeout}, unless {@link #end} is called first. Must be
   * called from a task of {@code tasks}.
   */
  public final void startDeadline(TaskLoop tasks, Duration timeout, Runnable timedOut) {
    deadline = tasks.after(timeout, timedOut);
  }

  /**
   * Cancels the timer that {@link #startDeadline} has set, for when the caller has stopped waiting.
   */
  public final void stopDeadline() {
    Timer running = deadline;
    if (running != null) {
      running.cancel();
      deadline = null; // the caller may keep this future for a long time
    }
  }

  /**
   * Completes this future on behalf of its owner: with {@code failure} if that is not null, and
   * otherwise with {@code result}. Only the first call has an effect.
   */
  public final void end(@Nullable T result, @Nullable Throwable failure) {
    stopDeadline();
    OwnersEnd end = failure == null ? OwnersEnd.SUCCESS : new OwnersEnd(failure);
    if (!ownersEnd.compareAndSet(null, end)) {
      return; // must not overtake the first result, which the observers have already seen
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

  /**
   * Fails this future and stops its work. This happens on the completion executor, and has no
   * effect if the operation has ended by the time that the executor runs it.
   */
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

  /**
   * Cancels the step in flight, because the caller has cancelled or completed this future. May be
   * called twice.
   */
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
    if (!isCompletedExceptionally()) { // a result has just arrived, but the caller will not get it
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
