package dev.rondo.etcd.balancer.internal;

import dev.rondo.etcd.balancer.internal.time.Backoff;
import dev.rondo.etcd.balancer.internal.time.TaskLoop;
import dev.rondo.etcd.balancer.internal.time.Timer;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides where and when the owner of a stream that has failed opens the next one.
 *
 * <ul>
 *   <li>Where: not at a member that has failed since the last success, until all have been tried.
 *   <li>When: after a backoff, which grows while failures follow each other.
 * </ul>
 *
 * <p>Confined to the tasks of its owner.
 */
public final class StreamReopener {
  /** The delay is the shortest again after this time without failures. */
  private static final Duration BACKOFF_RESET_DELAY = Duration.ofSeconds(10);

  private final TaskLoop tasks;
  private final Set<MemberKey> avoided;
  private final Backoff backoff;
  private long lastFailureNanos;
  private @Nullable Timer timer; // null unless the owner waits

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

  /** Returns the members that the next stream is to {@linkplain Calls#avoiding avoid}. */
  public Set<MemberKey> avoided() {
    return Set.copyOf(avoided);
  }

  /**
   * Avoids this member. If it was already avoided, all members have been tried, and only this one
   * is avoided from now on.
   */
  public void avoid(MemberKey member) {
    if (!avoided.add(member)) {
      avoided.clear();
      avoided.add(member);
    }
  }

  /** Avoids no member any more, after a success. */
  public void avoidNone() {
    avoided.clear();
  }

  /** Runs {@code reopen} after the backoff. Does nothing if the owner is waiting already. */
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

  /** Makes the next delay the shortest one, because a stream has done its work. */
  public void resetBackoff() {
    backoff.reset();
  }

  /** Returns whether a backoff is running. */
  public boolean isWaiting() {
    return timer != null;
  }

  /** Ends a running backoff without reopening. */
  public void cancel() {
    Timer.stop(timer);
    timer = null;
  }
}
