package dev.rondo.etcd.balancer.internal.runtime;

import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.balancer.observer.CallObservation;
import dev.rondo.etcd.balancer.observer.CallObserver;
import dev.rondo.etcd.balancer.observer.CallStart;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The list of {@link CallObserver}s that the application has added to one connection. Thread-safe.
 */
public final class CallObservers {
  private final Scheduler scheduler;
  private final List<CallObserver> observers = new CopyOnWriteArrayList<>();

  /** Creates an empty list of observers, whose calls are timed by {@code scheduler}. */
  public CallObservers(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Adds an observer for the calls that start from now on. */
  public Subscription add(CallObserver observer) {
    CallObserver guarded = new GuardedObserver(observer);
    observers.add(guarded);
    return new NamedSubscription("calls", () -> observers.remove(guarded));
  }

  /** Returns whether there are no observers. */
  public boolean isEmpty() {
    return observers.isEmpty();
  }

  /**
   * Notifies all observers that a call is starting. Must be called on the thread that makes the
   * call. Returns {@link ObservedCall#NONE} if there are no observers.
   */
  public ObservedCall start(CallStart call) {
    if (isEmpty()) {
      return ObservedCall.NONE;
    }
    List<CallObservation> observations = new ArrayList<>(observers.size());
    for (CallObserver observer : observers) {
      observations.add(observer.onStart(call));
    }
    return new ObservedCall(observations, scheduler::nanoTime);
  }
}
