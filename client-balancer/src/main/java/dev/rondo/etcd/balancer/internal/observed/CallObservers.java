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
import java.util.function.Supplier;

/**
 * The list of {@link CallObserver}s that the application has added to one connection. Thread-safe.
 */
public final class CallObservers {
  /**
   * The methods of a {@code Connection} that are needed for reporting. This interface exists
   * because this package cannot depend on that type.
   */
  public interface ObservedConnection {
    /** Returns how often the client has found etcd's store replaced, for example by a restore. */
    int storeEpoch();

    /** Returns the connection's observers. */
    CallObservers observers();

    /**
     * Reports that something, such as a lock, has ended without being closed, and that the
     * application has no handler for that. See {@code Calls.reportUnhandledEnd}.
     */
    void reportUnhandledEnd(String kind, Code code, String warning);

    /** Reports that a codec could not decode a stored value, so that metrics can count it. */
    void reportUndecodable();

    /** Returns the connection's single instance of {@code type}. See {@code Calls.shared}. */
    <S> S shared(Class<S> type, Supplier<S> make);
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
