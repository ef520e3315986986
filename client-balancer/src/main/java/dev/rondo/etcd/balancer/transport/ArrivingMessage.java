package dev.rondo.etcd.balancer.transport;

import dev.rondo.etcd.balancer.health.Limits;
import dev.rondo.etcd.balancer.health.TickClock;

/**
 * Tracks a response that arrives in several parts, so that the client can tell a slow transfer from
 * a member that has stopped sending. The event loop reports each part, and any thread may read the
 * state. Times are recorded in ticks, so most reports change nothing and need no volatile write.
 */
final class ArrivingMessage {
  private final TickClock clock;
  private volatile int begunAt = -1; // in ticks; -1 while no message is arriving
  private volatile int lastPartAt;

  ArrivingMessage(TickClock clock) {
    this.clock = clock;
  }

  void begin() {
    lastPartAt = clock.now();
    begunAt = lastPartAt;
  }

  void addPart() {
    int now = clock.now();
    if (lastPartAt != now) {
      lastPartAt = now;
    }
  }

  void end() {
    if (isIncomplete()) {
      begunAt = -1;
    }
  }

  boolean isIncomplete() {
    return begunAt >= 0;
  }

  /**
   * Returns whether the message has been arriving for at least {@code time} nanoseconds and is
   * still making progress (see {@link Limits#stuckMessage}).
   */
  boolean hasLasted(long time) {
    int since = begunAt;
    long total = clock.since(since);
    long pause = clock.since(lastPartAt);
    return since >= 0 && total >= time && pause < Limits.stuckMessage(total - pause);
  }
}
