package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.balancer.internal.runtime.Backoff;
import dev.rondo.etcd.balancer.internal.runtime.TaskLoop;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides where and when to open a new stream after a stream has failed.
 *
 * <ul>
 *   <li>Where: the new stream avoids the members that have failed since the last success, until all
 *       members have been tried.
 *   <li>When: the new stream is opened after a backoff, which grows with each consecutive failure.
 * </ul>
 *
 * <p>Not thread-safe. The stream's owner must use this class only from its {@link TaskLoop}.
 */
public final class StreamReopener {
  /** After this much time without a failure, the backoff starts again at its shortest delay. */
  private static final Duration BACKOFF_RESET_DELAY = Duration.ofSeconds(10);

  private final TaskLoop tasks;
  private final Set<MemberKey> avoided;
  private final Backoff backoff;
  private long lastFailureNanos;
  private @Nullable Timer timer; // null unless a backoff is running

  /** Creates a reopener that avoids no member. */
  public StreamReopener(TaskLoop tasks) {
    this(tasks, new LinkedHashSet<>());
  }

  private StreamReopener(TaskLoop tasks, Set<MemberKey> avoided) {
    this.tasks = tasks;
    this.avoided = avoided;
    this.backoff = new Backoff(tasks.scheduler());
    this.lastFailureNanos = tasks.scheduler().nanoTime();
  }

  /** Returns a reopener that shares the avoided members with this one, but not the backoff. */
  public StreamReopener withOwnBackoff() {
    return new StreamReopener(tasks, avoided);
  }

  /** Returns the members that the next stream should {@linkplain Calls#avoiding avoid}. */
  public Set<MemberKey> avoided() {
    return Set.copyOf(avoided);
  }

  /**
   * Adds a member at which a stream has failed to the avoided members. If the member was already
   * avoided, the stream can only have gone there because all members have been tried. A new round
   * then starts, in which only this member is avoided.
   */
  public void avoid(MemberKey member) {
    if (!avoided.add(member)) {
      avoided.clear();
      avoided.add(member);
    }
  }

  /** Clears the avoided members. Call this method after a stream has succeeded. */
  public void avoidNone() {
    avoided.clear();
  }

  /** Runs {@code reopen} after the backoff. Does nothing if a backoff is already running. */
  public void afterBackoff(Runnable reopen) {
    if (isWaiting()) {
      return;
    }
    long now = tasks.scheduler().nanoTime();
    if (now - lastFailureNanos > BACKOFF_RESET_DELAY.toNanos()) {
      backoff.reset();
    }
    lastFailureNanos = now;
    timer =
        tasks.after(
            backoff.next(),
            () -> {
              timer = null;
              reopen.run();
            });
  }

  /**
   * Resets the backoff to its shortest delay. Call this method when a stream has proved to work.
   */
  public void resetBackoff() {
    backoff.reset();
  }

  /** Returns whether a backoff is running. */
  public boolean isWaiting() {
    return timer != null;
  }

  /** Cancels a running backoff, so that the stream is not reopened. */
  public void cancel() {
    Timer.stop(timer);
    timer = null;
  }
}
