package dev.rondo.etcd.balancer.internal.observed;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.observer.CallObservation;
import dev.rondo.etcd.balancer.observer.CallObserver;
import dev.rondo.etcd.balancer.observer.CallStart;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The observers of one connection. Safe for use by many threads. */
public final class CallObservers {
  /** A connection; this package cannot depend on that type. */
  public interface ObservedConnection {
    /** Returns the connection's observers. */
    CallObservers observers();

    /** Reports that something has ended by itself, and that the application has no handler. */
    void reportUnhandledEnd(String kind, Code code, String warning);

    /** Has a value counted that cannot be decoded. */
    void reportUndecodable();
  }

  private final Scheduler scheduler;
  private final List<CallObserver> observers = new CopyOnWriteArrayList<>();

  /** Creates an empty list of observers, whose calls are timed by {@code scheduler}. */
  public CallObservers(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Returns the observers of a {@code Connection}. */
  public static CallObservers of(Object connection) {
    return ((ObservedConnection) connection).observers();
  }

  /** Adds an observer for the calls that start from now on. */
  public Subscription add(CallObserver observer) {
    CallObserver guarded = new GuardedObserver(observer);
    observers.add(guarded);
    return new NamedSubscription("calls", () -> observers.remove(guarded));
  }

  /** Returns whether nobody observes. */
  public boolean isEmpty() {
    return observers.isEmpty();
  }

  /**
   * Starts a call on the thread that makes it; returns {@link ObservedCall#NONE} if nobody
   * observes.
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
