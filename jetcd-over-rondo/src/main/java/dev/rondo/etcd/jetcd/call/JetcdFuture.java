package dev.rondo.etcd.jetcd.call;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The future that a program holds. Ending it early cancels the call, unless that has ended: then
 * its result wins, so that nobody holds a lock without being told.
 *
 * <p>Callbacks may block, so they run on an executor. But jetcd has no blocking calls, and most
 * programs only wait for the future. Such a thread waits for the call itself, which saves the
 * detour over a third thread.
 */
final class JetcdFuture<T> extends CompletableFuture<T> {
  private final CompletableFuture<T> call;
  private final FailureStyle style;
  private final Executor executor;
  private final Scheduler scheduler;
  private final AtomicInteger waiters = new AtomicInteger(); // each finishes this when it wakes up

  private JetcdFuture(
      CompletableFuture<T> call, FailureStyle style, Executor executor, Scheduler scheduler) {
    this.executor = executor;
    this.scheduler = scheduler;
    this.call = call;
    this.style = style;
  }

  /** Returns the future for a call, which may complete on any thread. */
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

  /** Takes over the outcome of the call, if there is one. */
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

  /** Cancels the call unless it has ended, and fails for this reason. Called on any thread. */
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

  /** Waits for the call, unless there are callbacks that belong on the executor. */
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
