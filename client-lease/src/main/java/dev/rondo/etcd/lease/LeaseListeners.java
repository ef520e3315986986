package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The listeners for one kind of event of a lease. */
final class LeaseListeners<T> {
  private final Executor tasks;
  private final Executor callbacks;
  private final List<Registration> registrations = new ArrayList<>(); // used by tasks only
  private @Nullable T latest; // likewise

  /**
   * Creates an empty list.
   *
   * @param tasks runs the tasks of the lease, one at a time
   * @param callbacks calls the listeners, one at a time
   */
  LeaseListeners(Executor tasks, Executor callbacks) {
    this.tasks = tasks;
    this.callbacks = callbacks;
  }

  /** Adds a listener for the events from now on. */
  Subscription add(Consumer<T> listener) {
    Registration registration = new Registration(listener);
    tasks.execute(() -> registrations.add(registration));
    return registration;
  }

  /** Adds a listener that first gets the latest event, if there was one. */
  Subscription addFromLatest(Consumer<T> listener) {
    Registration registration = new Registration(listener);
    tasks.execute(
        () -> {
          registrations.add(registration);
          if (latest != null) {
            registration.deliver(latest);
          }
        });
    return registration;
  }

  /** Returns whether nobody listens. To be called by a task. */
  boolean isEmpty() {
    return registrations.isEmpty();
  }

  /** Delivers an event to all listeners. To be called by a task. */
  void deliver(T event) {
    latest = event;
    registrations.forEach(registration -> registration.deliver(event));
  }

  private final class Registration implements Subscription {
    private final Consumer<T> listener;
    private volatile boolean isClosed;

    Registration(Consumer<T> listener) {
      this.listener = listener;
    }

    void deliver(T event) {
      callbacks.execute(
          () -> {
            if (!isClosed) {
              listener.accept(event);
            }
          });
    }

    @Override
    public void close() {
      isClosed = true;
      tasks.execute(() -> registrations.remove(this));
    }

    @Override
    public String toString() {
      return "Subscription[lease events, isClosed=" + isClosed + "]";
    }
  }
}
