package dev.rondo.etcd.balancer.internal.runtime;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.balancer.observer.AttemptEnd;
import dev.rondo.etcd.balancer.observer.CallEnd;
import dev.rondo.etcd.balancer.observer.CallObservation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Represents one call for the observers, and reports the call's attempts and its end to them.
 * Thread-safe.
 *
 * <p>A call can consist of several requests, its <em>steps</em>. Every request whose settings
 * {@linkplain #addTo refer to this object} is a step of this call, and reports only its attempts. A
 * step that starts after this call has ended is reported as a separate background call instead. For
 * example, the first load of a cache is part of the call that creates the cache, whereas a later
 * reload is a background call.
 */
public final class ObservedCall {
  /** A call that nobody observes. */
  public static final ObservedCall NONE = new ObservedCall(List.of(), () -> 0);

  private final LongSupplier clock;
  private final long start;
  private final SerialExecutor inOrder = new SerialExecutor(Runnable::run);

  // A watch or lease keeps a reference to this object for its whole lifetime, so both lists are
  // emptied as early as possible to free the observations.
  private volatile List<CallObservation> notified; // emptied when the call ends
  private volatile List<CallObservation> contexts; // emptied once the result is delivered

  ObservedCall(List<CallObservation> observations, LongSupplier clock) {
    this.clock = clock;
    this.start = clock.getAsLong();
    this.notified = observations;
    this.contexts = observations;
  }

  /** Returns the call that {@link #addTo} has stored in {@code settings}, or {@link #NONE}. */
  public static ObservedCall of(CallSettings settings) {
    return settings.parent() instanceof ObservedCall call ? call : NONE;
  }

  /**
   * Returns a stand-in for a request that serves several calls, such as a batch. Each attempt is
   * reported to all of {@code calls}. The stand-in does not have to be ended.
   */
  public static ObservedCall sharedBy(Set<ObservedCall> calls) {
    if (calls.size() <= 1) {
      return calls.isEmpty() ? NONE : calls.iterator().next();
    }
    CallObservation forwarder =
        new CallObservation() {
          @Override
          public void onAttempt(AttemptEnd attempt) {
            calls.forEach(call -> call.attemptEnded(attempt));
          }

          @Override
          public void onEnd(CallEnd end) {}
        };
    return new ObservedCall(List.of(forwarder), () -> 0);
  }

  /**
   * Stores this call in {@code settings}, so that every request with those settings is a step of
   * this call.
   */
  public void addTo(CallSettings.Builder settings) {
    settings.parent(this);
  }

  /** Returns whether this call has observers, and has not ended. */
  public boolean isOpen() {
    return !notified.isEmpty();
  }

  /** Reports an attempt, unless the call has ended. */
  public void attemptEnded(AttemptEnd attempt) {
    inOrder.executeInline(() -> notified.forEach(observation -> observation.onAttempt(attempt)));
  }

  /**
   * Reports that the call has ended, successfully if {@code failure} is null. Only the first report
   * has an effect.
   */
  public void end(@Nullable Throwable failure) {
    if (!isOpen()) {
      return;
    }
    CallEnd end =
        new CallEnd(Duration.ofNanos(clock.getAsLong() - start), Optional.ofNullable(failure));
    inOrder.executeInline(
        () -> {
          List<CallObservation> last = notified;
          notified = List.of();
          last.forEach(observation -> observation.onEnd(end));
        });
  }

  /**
   * Releases the context that the observers captured from the caller, such as a trace span. Called
   * once the caller has received the result.
   */
  public void delivered() {
    if (!contexts.isEmpty()) {
      contexts = List.of();
    }
  }

  /**
   * Runs {@code rest}, the remaining work of a blocking call, and then reports the call's success
   * or failure.
   */
  public <T extends @Nullable Object> T endAfter(Supplier<T> rest) {
    try {
      T result = rest.get();
      end(null);
      return result;
    } catch (Throwable e) {
      end(e);
      throw e;
    } finally {
      delivered();
    }
  }

  /**
   * Runs {@code task} on this thread, inside the context that the observers captured from the
   * caller, such as a trace span.
   */
  public void runInContext(Runnable task) {
    Runnable wrapped = task;
    for (CallObservation observation : contexts) {
      wrapped = observation.wrap(wrapped);
    }
    wrapped.run();
  }

  /**
   * Returns an executor that runs tasks on {@code executor}, {@linkplain #runInContext inside the
   * caller's context}.
   */
  public Executor inContext(Executor executor) {
    return contexts.isEmpty() ? executor : task -> executor.execute(() -> runInContext(task));
  }
}
