package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.balancer.internal.runtime.SerialExecutor;
import dev.rondo.etcd.balancer.observer.RedactedException;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEndedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes the buffered batches of a watch to a reactive subscriber, as far as the subscriber has
 * requested them. Without demand, nothing runs: the buffer fills up, and the watch then stops
 * receiving changes. Thread-safe.
 *
 * <p>Rule numbers refer to the Reactive Streams specification.
 */
final class WatchSubscription implements Flow.Subscription {
  private final WatchHandle watch;
  private final SerialExecutor signals;
  private final AtomicLong demand = new AtomicLong();
  private final AtomicBoolean isWoken = new AtomicBoolean(); // a delivery is already scheduled
  private volatile Flow.@Nullable Subscriber<? super WatchBatch> subscriber; // null once cancelled

  /**
   * Creates a subscription that does nothing until {@link #start}.
   *
   * @param watch a watch that has no listener and has not been started
   */
  WatchSubscription(
      WatchHandle watch, Flow.Subscriber<? super WatchBatch> subscriber, Executor executor) {
    this.watch = watch;
    this.subscriber = subscriber;
    this.signals =
        new SerialExecutor(executor, "the subscriber of a watch", RedactedException::forLog);
  }

  /**
   * Starts the watch, and returns a future that completes when the watch has been created. If the
   * creation fails, the subscriber gets the failure in {@code onError}.
   */
  CompletableFuture<Watch> start() {
    signal(to -> to.onSubscribe(this));
    watch.onAvailable(this::wake);
    CompletableFuture<Watch> creation = watch.start();
    var unused =
        creation.whenComplete(
            (created, failure) -> {
              if (failure != null) {
                fail(failure);
              }
            });
    return creation;
  }

  @Override
  public void request(long batches) {
    if (batches < 1) {
      fail(
          new IllegalArgumentException(
              "request must be at least 1 (Reactive Streams rule 3.9), but was " + batches));
      watch.close(); // stops a delivery that is in progress
      return;
    }
    demand.updateAndGet(open -> open + Math.min(batches, Long.MAX_VALUE - open));
    wake();
  }

  @Override
  public void cancel() {
    subscriber = null;
    watch.close();
  }

  private void wake() {
    if (isWoken.compareAndSet(false, true)) {
      signal(this::deliver);
    }
  }

  private void deliver(Flow.Subscriber<? super WatchBatch> to) {
    WatchBuffer buffer = watch.buffer();
    isWoken.set(false);
    while (demand.get() > 0) {
      WatchBatch batch = buffer.take(); // null after a cancel, which empties the buffer
      if (batch == null) {
        break;
      }
      demand.decrementAndGet();
      to.onNext(batch);
      buffer.release();
    }
    buffer.endIfEmpty().ifPresent(end -> fail(WatchEndedException.of(end)));
  }

  private void fail(Throwable failure) {
    signal(
        to -> {
          cancel();
          to.onError(failure);
        });
  }

  /**
   * Runs {@code step} after all earlier steps, unless the subscription has been cancelled by then.
   */
  private void signal(Consumer<Flow.Subscriber<? super WatchBatch>> step) {
    signals.execute(() -> run(step));
  }

  private void run(Consumer<Flow.Subscriber<? super WatchBatch>> step) {
    Flow.Subscriber<? super WatchBatch> to = subscriber;
    if (to == null) {
      return;
    }
    try {
      step.accept(to);
    } catch (Throwable e) {
      cancel(); // rule 2.13
      throw e; // the executor logs it
    }
  }
}
