package dev.rondo.etcd.balancer.internal.runtime;

import dev.rondo.etcd.api.Subscription;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Holds a changing value and notifies listeners of its changes. A slow listener skips intermediate
 * values and gets the latest one, and does not delay other listeners. Thread-safe. If several
 * threads call {@link #set} concurrently, any of their values may remain.
 */
public final class LatestValue<V> {
  private final Listeners<V> listeners = new Listeners<>("changes", /* maxWaiting= */ 1);

  /** Returns the current value, or empty if none has been set yet. */
  public Optional<V> get() {
    return listeners.latest();
  }

  /** Sets the value and notifies the listeners, unless the new value equals the current one. */
  public void set(V next) {
    if (!get().equals(Optional.of(next))) {
      listeners.publish(next);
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
    Objects.requireNonNull(listener, "listener");
    AtomicReference<@Nullable V> delivered = new AtomicReference<>();
    Consumer<V> onChange =
        value -> {
          if (delivered.getAndSet(value) != value) { // the value may have changed and changed back
            listener.accept(value);
          }
        };
    return listeners.addFromLatest(onChange, new SerialExecutor(executor, "a listener", forLog));
  }
}
