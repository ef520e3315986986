package dev.rondo.etcd.simulation;

import dev.rondo.etcd.balancer.observer.AttemptEnd;
import dev.rondo.etcd.balancer.observer.CallEnd;
import dev.rondo.etcd.balancer.observer.CallObservation;
import dev.rondo.etcd.balancer.observer.CallObserver;
import dev.rondo.etcd.balancer.observer.CallStart;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** Records all that it is told, and marks the threads of the tasks that it wraps. */
public final class RecordingObserver implements CallObserver {
  private final List<RecordedObservation> calls = new CopyOnWriteArrayList<>();

  @SuppressWarnings("ThreadLocalUsage") // simulated processes share one thread
  private final ThreadLocal<@Nullable RecordedObservation> context = new ThreadLocal<>();

  @Override
  public CallObservation onStart(CallStart start) {
    RecordedObservation call = new RecordedObservation(start);
    calls.add(call);
    return call;
  }

  /** Returns all calls, in the order of their starts. */
  public List<RecordedObservation> all() {
    return List.copyOf(calls);
  }

  /** Returns the application's calls. */
  public List<RecordedObservation> foreground() {
    return calls.stream().filter(call -> !call.start.isBackground()).toList();
  }

  /** Returns the call whose wrapped task this thread runs. */
  public Optional<RecordedObservation> context() {
    return Optional.ofNullable(context.get());
  }

  /** What has been reported of one call. */
  public final class RecordedObservation implements CallObservation {
    private final CallStart start;
    private final Thread thread = Thread.currentThread();
    private final List<Object> reports = new CopyOnWriteArrayList<>();

    private RecordedObservation(CallStart start) {
      this.start = start;
    }

    /** Returns the name of the operation. */
    public String operation() {
      return start.operation();
    }

    /** Returns the thread on which the call has started. */
    public Thread thread() {
      return thread;
    }

    /** Returns the attempts so far. */
    public List<AttemptEnd> attempts() {
      return reports.stream()
          .filter(AttemptEnd.class::isInstance)
          .map(AttemptEnd.class::cast)
          .toList();
    }

    /** Returns whether there was exactly one end, and nothing after it. */
    public boolean hasEnded() {
      return reports.size() == attempts().size() + 1
          && reports.get(reports.size() - 1) instanceof CallEnd;
    }

    /** Returns the end, and fails unless the call {@link #hasEnded}. */
    public CallEnd end() {
      if (!hasEnded()) {
        throw new AssertionError("not ended exactly once: " + this);
      }
      return (CallEnd) reports.get(reports.size() - 1);
    }

    @Override
    public void onAttempt(AttemptEnd attempt) {
      reports.add(attempt);
    }

    @Override
    public void onEnd(CallEnd end) {
      reports.add(end);
    }

    @Override
    public Runnable wrap(Runnable task) {
      return () -> {
        RecordedObservation before = context.get();
        context.set(this);
        try {
          task.run();
        } finally {
          context.set(before);
        }
      };
    }

    @Override
    public String toString() {
      return start + " " + reports;
    }
  }
}
