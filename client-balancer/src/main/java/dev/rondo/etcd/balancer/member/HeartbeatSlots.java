package dev.rondo.etcd.balancer.member;

import static dev.rondo.etcd.balancer.health.Limits.ProbeLimits.CLOCK_TOLERANCE;
import static dev.rondo.etcd.balancer.health.Limits.ProbeLimits.HEARTBEAT_SLOT;
import static dev.rondo.etcd.balancer.health.Limits.ProbeLimits.MIN_HEARTBEAT_SLOTS;
import static dev.rondo.etcd.balancer.health.Limits.ProbeLimits.RETURN_TO_SLOT;
import static java.util.concurrent.TimeUnit.SECONDS;

import dev.rondo.etcd.balancer.health.Limits;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Aligns watch heartbeats with those of other clients, because etcd confirms simultaneous reads in
 * one round. Heartbeats start at fixed wall-clock times, called slots.
 *
 * <p>Each client has its own slot, chosen at random, so that a burst comes from only a part of a
 * fleet. A call postpones the next heartbeat to another slot. Returning from there costs an early
 * heartbeat, so the client does that only now and then.
 *
 * <p>The wall clock only decides how a time is rounded. It never delays a heartbeat beyond one
 * interval after the previous heartbeat.
 */
final class HeartbeatSlots {
  private final Scheduler scheduler;
  private final long interval;
  private final long slot; // the distance between two slots
  private final long cycle; // the interval in whole slots, after which the client's own slot recurs
  private final long ownSlot; // its offset in the cycle
  private boolean returnsToOwnSlot;

  HeartbeatSlots(Scheduler scheduler, long interval) {
    this.scheduler = scheduler;
    this.interval = interval;
    this.slot = Math.min(HEARTBEAT_SLOT, interval / MIN_HEARTBEAT_SLOTS);
    this.cycle = interval / slot * slot;
    this.ownSlot = slot * scheduler.random().nextLong(cycle / slot);
  }

  /**
   * Returns when to send a heartbeat. All times are readings of {@link Scheduler#nanoTime}.
   *
   * @param dueAt one interval after the member last showed that it is up to date
   * @param previousAt when the member got its previous heartbeat, or null if it has had none
   */
  long align(long dueAt, @Nullable Long previousAt) {
    if (previousAt != null && dueAt - previousAt < interval) {
      return dueAt; // the repetition of a heartbeat that has failed
    }
    Instant wallClock = scheduler.now();
    long sinceEpoch = SECONDS.toNanos(wallClock.getEpochSecond()) + wallClock.getNano();
    long sinceOwnSlot = Math.floorMod(sinceEpoch + dueAt - scheduler.nanoTime() - ownSlot, cycle);
    if (previousAt == null || dueAt - previousAt > interval + Limits.TICK) { // postponed by a call
      return dueAt + Math.floorMod(-sinceOwnSlot, slot);
    }
    long sinceSlot = (sinceOwnSlot + CLOCK_TOLERANCE) % (returnsToOwnSlot ? cycle : slot);
    return dueAt - Math.max(0, sinceSlot - CLOCK_TOLERANCE);
  }

  void heartbeatSent() {
    returnsToOwnSlot = scheduler.random().nextLong(RETURN_TO_SLOT) < interval;
  }
}
