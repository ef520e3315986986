package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.time.TaskLoop;
import dev.rondo.etcd.balancer.internal.time.Timer;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The future of a caller who waits, until a deadline, for what the tasks of a {@link TaskLoop} do.
 */
public final class TaskFuture<T> extends CallerFuture<T> implements Blocking.Awaited {
  private final String operation;
  private final WriteOutcome outcome;
  private final Executor completion;
  private volatile Runnable onAbandoned = () -> {};
  private @Nullable Timer deadline; // used by tasks only

  /**
   * Creates a future.
   *
   * @param operation the name of the operation, for the exception if the caller is interrupted
   * @param outcome the outcome in that exception
   * @param completion completes the future
   */
  public TaskFuture(String operation, WriteOutcome outcome, Executor completion) {
    this.operation = operation;
    this.outcome = outcome;
    this.completion = completion;
  }

  /**
   * Sets what runs if the caller gives up, by ending this future in any way or by an interrupt. It
   * may run twice. To be called before the caller gets this future.
   */
  public void onAbandoned(Runnable action) {
    onAbandoned = action;
  }

  /**
   * Runs {@code timedOut} unless the wait ends in time. To be called by a task, like the next two.
   */
  public void startDeadline(TaskLoop tasks, Duration timeout, Runnable timedOut) {
    deadline = tasks.after(timeout, timedOut);
  }

  /** Stops the deadline of a caller that no longer waits. */
  public void stopDeadline() {
    Timer.stop(deadline);
  }

  /** Ends the wait; with {@code failure} unless that is null. */
  public void end(@Nullable T result, @Nullable Throwable failure) {
    stopDeadline();
    completion.execute(() -> finish(result, failure));
  }

  @Override
  protected void endedByCaller() {
    onAbandoned.run();
  }

  @Override
  public EtcdException abandoned(Code code, String detail, Throwable cause) {
    onAbandoned.run(); // the result may have arrived in the meantime
    return EtcdException.of(code, outcome, operation, detail, cause);
  }
}
