package dev.rondo.etcd.balancer.health;

import dev.rondo.etcd.balancer.limits.Budget;
import dev.rondo.etcd.balancer.limits.Limits;
import dev.rondo.etcd.balancer.limits.Limits.BalancerLimits;
import java.util.OptionalLong;

/**
 * What is known about a connection whose requests go to several members, as those to nginx do. The
 * verdict of such a connection is about the best of them, because its probes are repeated until one
 * answers. Thread-safe.
 */
public final class BalancedRequests {
  private final TickClock clock;
  private final Budget repeats;
  private volatile long faultUntil;
  private volatile long blindProbeAt; // the start of the latest probe that showed no revision
  private volatile boolean isProxy;

  BalancedRequests(TickClock clock) {
    this.clock = clock;
    this.repeats = new Budget(BalancerLimits.PROBE_REPEATS, clock::nanoTime);
    this.faultUntil = clock.nanoTime();
    this.blindProbeAt = faultUntil;
  }

  /** Returns the budget for sending a probe more often than it would be to a single member. */
  public Budget repeats() {
    return repeats;
  }

  /** Records that one member has failed a probe which another has answered. */
  public void memberFailed() {
    faultUntil = clock.nanoTime() + Limits.MAX_EVIDENCE_AGE;
  }

  boolean hasFaultyMember() {
    return faultUntil - clock.nanoTime() > 0;
  }

  /** Records the start of a probe that was refused for its user, and so has shown no revision. */
  public void probeWasBlind(long start) {
    blindProbeAt = start;
  }

  /** Returns the time of a confirmation, unless that may have shown no revision. */
  OptionalLong withRevision(OptionalLong confirmedAt) {
    return confirmedAt.stream().filter(time -> time - blindProbeAt > 0).findFirst();
  }

  /**
   * Records whether this is etcd's gRPC proxy, which serves all streams from streams of its own.
   */
  public void setProxy(boolean given) {
    isProxy = given;
  }

  boolean isProxy() {
    return isProxy;
  }
}
