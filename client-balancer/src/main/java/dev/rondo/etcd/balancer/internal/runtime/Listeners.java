package dev.rondo.etcd.balancer.internal.runtime;

import dev.rondo.etcd.api.Subscription;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The application's listeners for one kind of event. Each listener gets the events in order, and is
 * not called after its subscription has been closed. Thread-safe.
 *
 * <p>A listener is called on the executor that it was added with, which should be a {@code
 * SerialExecutor}: that class makes one call at a time, and logs what the listener throws.
 * Listeners that share an executor get their events in one common order. A listener with its own
 * executor cannot delay the others.
 */
public final class Listeners<T> {
  private final String name;
  private final int maxWaiting;

  // Guarded by this.
  private Set<Registration> registrations = Collections.emptySet(); // most watches never get one
  private @Nullable T latest;

  /**
   * Creates an empty list of listeners, which miss no event.
   *
   * @param name describes the events in a subscription's {@code toString()}
   */
  public Listeners(String name) {
    this(name, Integer.MAX_VALUE);
  }

  /**
   * Creates an empty list of listeners. If more than {@code maxWaiting} events are waiting for a
   * slow listener, that listener misses the oldest ones.
   */
  public Listeners(String name, int maxWaiting) {
    this.name = name;
    this.maxWaiting = maxWaiting;
  }

  /** Adds a listener for all future events. */
  public Subscription add(Consumer<T> listener, Executor executor) {
    return register(new Registration(listener, executor));
  }

  /** Adds a listener for the latest event, if there was one, and for all future events. */
  public Subscription addFromLatest(Consumer<T> listener, Executor executor) {
    Registration registration = new Registration(listener, executor);
    Subscription subscription;
    boolean isDue;
    synchronized (this) {
      subscription = register(registration);
      isDue = latest != null && registration.enqueue(latest);
    }
    if (isDue) {
      registration.schedule();
    }
    return subscription;
  }

  private synchronized Subscription register(Registration added) {
    if (registrations.isEmpty()) {
      registrations = new LinkedHashSet<>();
    }
    registrations.add(added);
    return new NamedSubscription(name, () -> remove(added));
  }

  private synchronized void remove(Registration removed) {
    registrations.remove(removed);
    removed.waiting.clear();
  }

  /** Passes an event to all listeners, without waiting for them. */
  public void publish(T event) {
    // Outside the lock, because an executor may call the listener immediately.
    enqueue(event).forEach(Registration::schedule);
  }

  /** Queues the event, and returns the listeners that need one more call. */
  private synchronized List<Registration> enqueue(T event) {
    latest = event;
    List<Registration> due = new ArrayList<>(registrations.size());
    for (Registration registration : registrations) {
      if (registration.enqueue(event)) {
        due.add(registration);
      }
    }
    return due;
  }

  private synchronized @Nullable T dequeue(Registration registration) {
    return registration.waiting.poll();
  }

  /** Returns the latest event, or empty if none has been published. */
  public synchronized Optional<T> latest() {
    return Optional.ofNullable(latest);
  }

  /** Returns whether there are no listeners. */
  public synchronized boolean isEmpty() {
    return registrations.isEmpty();
  }

  private final class Registration {
    private final Consumer<T> listener;
    private final Executor executor;
    private final Queue<T> waiting = new ArrayDeque<>(1); // guarded by the Listeners

    Registration(Consumer<T> listener, Executor executor) {
      this.listener = Objects.requireNonNull(listener, "listener");
      this.executor = executor;
    }

    /** Returns false if the event has displaced an older one, whose call is already scheduled. */
    boolean enqueue(T event) {
      boolean hasRoom = waiting.size() < maxWaiting;
      if (!hasRoom) {
        waiting.remove();
      }
      waiting.add(event);
      return hasRoom;
    }

    void schedule() {
      executor.execute(
          () -> {
            T event = dequeue(this);
            if (event != null) {
              listener.accept(event);
            }
          });
    }
  }
}
