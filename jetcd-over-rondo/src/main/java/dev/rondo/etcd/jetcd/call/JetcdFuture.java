package dev.rondo.etcd.jetcd.call;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The future that the bridge returns to the application.
 *
 * <p>If the application cancels or completes this future, the underlying call is cancelled. If that
 * call has already finished, however, the call's result wins. Otherwise an application could
 * acquire a lock without ever learning of it.
 *
 * <p>Callbacks may block, so this future is normally completed on an executor. But jetcd has no
 * blocking API, so most applications simply call {@code get} or {@code join}. In that case, the
 * calling thread waits directly for the underlying call, which saves the hand-off through an
 * executor thread.
 */
final class JetcdFuture<T> extends CompletableFuture<T> {
  private final CompletableFuture<T> call;
  private final FailureStyle style;
  private final Executor executor;
  private final Scheduler scheduler;
  // The number of threads in awaitCall. Each of them completes this future when it wakes up.
  private final AtomicInteger waiters = new AtomicInteger();

  private JetcdFuture(
      CompletableFuture<T> call, FailureStyle style, Executor executor, Scheduler scheduler) {
    this.executor = executor;
    this.scheduler = scheduler;
    this.call = call;
    this.style = style;
  }

  /** Wraps {@code call}, which may be completed on any thread, including an I/O thread. */
  static <T> JetcdFuture<T> of(
      CompletableFuture<T> call, FailureStyle style, Executor executor, Scheduler scheduler) {
    JetcdFuture<T> future = new JetcdFuture<>(call, style, executor, scheduler);
    var unused = call.whenComplete((result, failure) -> future.finishUnlessAwaited());
    return future;
  }

  private void finishUnlessAwaited() {
    if (waiters.get() == 0 && !isDone()) {
      executor.execute(this::finish);
    }
  }

  /**
   * Completes this future with the call's result or failure. Does nothing if the call is still
   * running or was cancelled.
   */
  private void finish() {
    if (!call.isDone() || call.isCancelled()) {
      return;
    }
    try {
      super.complete(call.join());
    } catch (CompletionException e) {
      super.completeExceptionally(style.forFuture(requireNonNull(e.getCause())));
    }
  }

  /**
   * Cancels the call, and fails this future with the given code and detail. Does nothing if the
   * call has already finished. May be called on any thread.
   */
  void giveUp(Code code, String detail) {
    if (!call.isDone() && call.cancel(true)) {
      EtcdException failure = Blocking.abandoned(call, code, detail, new TimeoutException(detail));
      executor.execute(() -> super.completeExceptionally(style.forFuture(failure)));
    }
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    awaitCall(call::get);
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    long start = scheduler.nanoTime();
    awaitCall(() -> call.get(timeout, unit));
    long left = Math.max(0, unit.toNanos(timeout)) - (scheduler.nanoTime() - start);
    return super.get(left, TimeUnit.NANOSECONDS);
  }

  @Override
  public T join() {
    awaitCall(call::join);
    return super.join();
  }

  /**
   * Waits directly for the call, and then completes this future on the current thread. Does nothing
   * if this future has callbacks, because those must run on the executor.
   */
  private void awaitCall(Callable<T> wait) {
    if (isDone() || getNumberOfDependents() > 0) {
      return;
    }
    waiters.incrementAndGet();
    try {
      wait.call();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (Exception e) {
      // The caller gets the failure or the timeout from this future.
    } finally {
      waiters.decrementAndGet();
      finish();
    }
  }

  @Override
  public boolean cancel(boolean mayInterruptIfRunning) {
    stop();
    return super.cancel(mayInterruptIfRunning);
  }

  @Override
  public boolean complete(T value) {
    stop();
    return super.complete(value);
  }

  @Override
  public boolean completeExceptionally(Throwable failure) {
    requireNonNull(failure);
    stop();
    return super.completeExceptionally(failure);
  }

  private void stop() {
    if (!call.cancel(true)) {
      finish();
    }
  }
}
