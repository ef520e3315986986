package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The listeners for one kind of lease event, such as state changes or renewals. */
final class LeaseListeners<T> {
  private final Executor tasks;
  private final Executor callbacks;
  private final List<Registration> registrations = new ArrayList<>(); // task loop only
  private @Nullable T latest; // task loop only

  /**
   * Creates an empty list of listeners.
   *
   * @param tasks the lease's task loop, which runs one task at a time
   * @param callbacks calls the listeners, one at a time
   */
  LeaseListeners(Executor tasks, Executor callbacks) {
    this.tasks = tasks;
    this.callbacks = callbacks;
  }

  /** Adds a listener that receives only future events. */
  Subscription add(Consumer<T> listener) {
    Registration registration = new Registration(listener);
    tasks.execute(() -> registrations.add(registration));
    return registration;
  }

  /**
   * Adds a listener that receives the most recent event, if there was one, and then all future
   * events.
   */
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

  /** Returns whether there are no listeners. Must be called on the task loop. */
  boolean isEmpty() {
    return registrations.isEmpty();
  }

  /** Delivers an event to all listeners. Must be called on the task loop. */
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
