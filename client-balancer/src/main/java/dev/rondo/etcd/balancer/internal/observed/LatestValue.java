package dev.rondo.etcd.balancer.internal.observed;

import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.balancer.internal.time.SerialExecutor;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Holds a changing value and notifies listeners of its changes. A slow listener skips intermediate
 * values and gets the latest one, and does not delay other listeners. Thread-safe. If several
 * threads call {@link #set} concurrently, any of their values may remain.
 */
public final class LatestValue<V> {
  private final List<Subscriber> subscribers = new CopyOnWriteArrayList<>();
  private volatile @Nullable V value;

  /** Returns the current value, or empty if none has been set yet. */
  public Optional<V> get() {
    return Optional.ofNullable(value);
  }

  /** Sets the value and notifies the listeners, unless the new value equals the current one. */
  public void set(V next) {
    if (!next.equals(value)) {
      value = next;
      subscribers.forEach(Subscriber::wake);
    }
  }

  /** Adds a listener, which first receives the current value if there is one. */
  public Subscription subscribe(Consumer<V> listener, Executor executor) {
    return subscribe(listener, executor, UnaryOperator.identity());
  }

  /**
   * Adds a listener whose exceptions must not be logged as they are.
   *
   * @param forLog returns the exception to log instead of the one that the listener has thrown
   */
  public Subscription subscribe(
      Consumer<V> listener, Executor executor, UnaryOperator<Throwable> forLog) {
    Subscriber subscriber = new Subscriber(listener, executor, forLog);
    subscribers.add(subscriber);
    subscriber.wake();
    return new NamedSubscription("changes", subscriber::close);
  }

  private final class Subscriber {
    private final Consumer<V> listener;
    private final Executor calls;
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private volatile boolean isClosed;
    private @Nullable V delivered; // accessed only on the executor "calls"

    Subscriber(Consumer<V> listener, Executor executor, UnaryOperator<Throwable> forLog) {
      this.listener = Objects.requireNonNull(listener, "listener");
      this.calls = new SerialExecutor(executor, "a listener", forLog);
    }

    void wake() {
      if (isScheduled.compareAndSet(false, true)) {
        calls.execute(this::deliver);
      }
    }

    private void deliver() {
      isScheduled.set(false); // first, so that a later value schedules another delivery
      V latest = value;
      if (!isClosed && latest != null && latest != delivered) {
        delivered = latest;
        listener.accept(latest);
      }
    }

    void close() {
      isClosed = true;
      subscribers.remove(this);
    }
  }
}
