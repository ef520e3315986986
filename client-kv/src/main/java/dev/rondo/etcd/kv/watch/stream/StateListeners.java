package dev.rondo.etcd.kv.watch.stream;

import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.balancer.internal.observed.NamedSubscription;
import dev.rondo.etcd.balancer.internal.time.SerialExecutor;
import dev.rondo.etcd.kv.watch.WatchState;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** The listeners for the state of a watch. Safe for use by many threads. */
final class StateListeners {
  private final List<Consumer<WatchState>> listeners = new CopyOnWriteArrayList<>();

  /** Adds a listener, which {@code executor} calls for one change at a time. */
  Subscription add(Consumer<WatchState> listener, Executor executor) {
    Objects.requireNonNull(listener, "listener");
    Executor callbacks = new SerialExecutor(executor, "the listener for the state of a watch");
    AtomicBoolean isClosed = new AtomicBoolean();
    Consumer<WatchState> queued =
        state ->
            callbacks.execute(
                () -> {
                  if (!isClosed.get()) {
                    listener.accept(state);
                  }
                });
    listeners.add(queued);
    return new NamedSubscription(
        "state changes",
        () -> {
          isClosed.set(true);
          listeners.remove(queued);
        });
  }

  /** Notifies all listeners. Called by one thread at a time. */
  void changed(WatchState state) {
    listeners.forEach(listener -> listener.accept(state));
  }
}
