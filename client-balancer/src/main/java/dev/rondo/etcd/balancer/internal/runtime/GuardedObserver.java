package dev.rondo.etcd.balancer.internal.runtime;

import dev.rondo.etcd.balancer.observer.AttemptEnd;
import dev.rondo.etcd.balancer.observer.CallEnd;
import dev.rondo.etcd.balancer.observer.CallObservation;
import dev.rondo.etcd.balancer.observer.CallObserver;
import dev.rondo.etcd.balancer.observer.CallStart;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wraps an application's observer so that a faulty observer cannot break a call. The wrapper logs
 * whatever the observer throws, and copes with an observer that returns null or fails to run a task
 * that it wraps.
 */
final class GuardedObserver implements CallObserver {
  private static final Logger log = LoggerFactory.getLogger(CallObserver.class);

  private final CallObserver observer;
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  GuardedObserver(CallObserver observer) {
    this.observer = Objects.requireNonNull(observer, "observer");
  }

  @Override
  public CallObservation onStart(CallStart call) {
    try {
      return new GuardedObservation(
          Objects.requireNonNull(observer.onStart(call), "onStart must not return null"));
    } catch (Throwable e) {
      failed(e);
      return CallObservation.NONE;
    }
  }

  private void guarded(Runnable notification) {
    try {
      notification.run();
    } catch (Throwable e) {
      failed(e);
    }
  }

  /**
   * Logs a failure of the observer. Only the first failure is a warning, because a faulty observer
   * is likely to fail on every call.
   */
  private void failed(Throwable failure) {
    String name = observer.getClass().getName();
    if (hasWarned.getAndSet(true)) {
      log.debug("the observer {} failed again", name, failure);
    } else {
      log.warn(
          "the observer {} failed; further failures are logged at DEBUG. Calls are not affected;"
              + " correct the observer",
          name,
          failure);
    }
  }

  private final class GuardedObservation implements CallObservation {
    private final CallObservation observation;

    GuardedObservation(CallObservation observation) {
      this.observation = observation;
    }

    @Override
    public void onAttempt(AttemptEnd attempt) {
      guarded(() -> observation.onAttempt(attempt));
    }

    @Override
    public void onEnd(CallEnd end) {
      guarded(() -> observation.onEnd(end));
    }

    @Override
    public Runnable wrap(Runnable task) {
      return () -> {
        WrappedTask wrapped = new WrappedTask(task);
        guarded(() -> observation.wrap(wrapped).run());
        wrapped.finish();
      };
    }
  }

  /**
   * A task that is passed to an observer's {@code wrap} method. It runs exactly once, on the thread
   * that created it, even if the observer's wrapper skips it, repeats it or hands it to another
   * thread.
   */
  private static final class WrappedTask implements Runnable {
    private final Runnable task;
    private final Thread thread = Thread.currentThread();
    private boolean hasRun;
    private @Nullable Throwable thrown;

    WrappedTask(Runnable task) {
      this.task = task;
    }

    @Override
    public void run() {
      if (Thread.currentThread() == thread && !hasRun) {
        hasRun = true;
        try {
          task.run();
        } catch (RuntimeException | Error e) { // not the observer's fault; finish() rethrows it
          thrown = e;
        }
      }
    }

    /**
     * Runs the task if the observer's wrapper has not run it, and rethrows any exception from the
     * task.
     */
    void finish() {
      run();
      if (thrown instanceof RuntimeException e) {
        throw e;
      }
      if (thrown instanceof Error e) {
        throw e;
      }
    }
  }
}
