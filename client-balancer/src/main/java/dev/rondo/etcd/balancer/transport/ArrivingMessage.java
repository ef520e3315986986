package dev.rondo.etcd.balancer.transport;

import dev.rondo.etcd.balancer.health.TickClock;
import dev.rondo.etcd.balancer.limits.Limits;

/**
 * The progress of a message that arrives in parts. The event loop reports, and any thread reads.
 * Most reports change nothing, and then cost no volatile write.
 */
final class ArrivingMessage {
  private final TickClock clock;
  private volatile int begunAt = -1; // in ticks; -1 between two messages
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

  /** Returns whether it has been arriving for this long, and has not got stuck. */
  boolean hasLasted(long time) {
    int since = begunAt;
    long total = clock.since(since);
    long pause = clock.since(lastPartAt);
    return since >= 0 && total >= time && pause < Limits.stuckMessage(total - pause);
  }
}
