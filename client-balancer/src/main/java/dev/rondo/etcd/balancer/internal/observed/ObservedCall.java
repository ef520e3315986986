package dev.rondo.etcd.balancer.internal.observed;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.balancer.internal.time.SerialExecutor;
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
 * One call as its observers see it. Safe for use by many threads.
 *
 * <p>What is sent with settings that {@linkplain #addTo carry} it is a step of this call, and only
 * reports its attempts. A step that starts after the end is a background call of its own: a cache
 * is loaded as a part of the call that creates it, and reloaded in the background.
 */
public final class ObservedCall {
  /** A call that nobody observes. */
  public static final ObservedCall NONE = new ObservedCall(List.of(), () -> 0);

  private final LongSupplier clock;
  private final long start;
  private final SerialExecutor inOrder = new SerialExecutor(Runnable::run);

  // A watch or a lease holds its call for life, so both lists are emptied as soon as possible.
  private volatile List<CallObservation> notified; // until the end
  private volatile List<CallObservation> contexts; // until the caller has the result

  ObservedCall(List<CallObservation> observations, LongSupplier clock) {
    this.clock = clock;
    this.start = clock.getAsLong();
    this.notified = observations;
    this.contexts = observations;
  }

  /** Returns the call that {@code settings} carry, or {@link #NONE}. */
  public static ObservedCall of(CallSettings settings) {
    return settings.parent() instanceof ObservedCall call ? call : NONE;
  }

  /** Returns a stand-in whose attempts count for all of {@code calls}, and which needs no end. */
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

  /** Makes what is sent with these settings a step of this call. */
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

  /** Reports the end, which is a success if {@code failure} is null. Only the first end counts. */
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

  /** Forgets the caller's context, because the caller has the result. */
  public void delivered() {
    if (!contexts.isEmpty()) {
      contexts = List.of();
    }
  }

  /** Runs the rest of a blocking call, and reports its end. */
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

  /** Runs {@code task} on this thread, in the context of the caller. */
  public void runInContext(Runnable task) {
    Runnable wrapped = task;
    for (CallObservation observation : contexts) {
      wrapped = observation.wrap(wrapped);
    }
    wrapped.run();
  }

  /** Returns an executor whose tasks run on {@code executor}, in the context of the caller. */
  public Executor inContext(Executor executor) {
    return contexts.isEmpty() ? executor : task -> executor.execute(() -> runInContext(task));
  }
}
