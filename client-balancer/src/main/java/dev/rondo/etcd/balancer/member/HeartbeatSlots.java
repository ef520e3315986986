package dev.rondo.etcd.balancer.member;

import static dev.rondo.etcd.balancer.health.Limits.ProbeLimits.CLOCK_TOLERANCE;
import static dev.rondo.etcd.balancer.health.Limits.ProbeLimits.HEARTBEAT_SLOT;
import static dev.rondo.etcd.balancer.health.Limits.ProbeLimits.HEARTBEAT_SLOTS;

import dev.rondo.etcd.balancer.health.Limits;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import java.time.temporal.ChronoField;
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
  /** The time after which the slots repeat: one second. */
  private static final long CYCLE = HEARTBEAT_SLOTS * HEARTBEAT_SLOT;

  private final Scheduler scheduler;
  private final long interval;
  private final long ownSlot; // its offset in the cycle
  private boolean returnsToOwnSlot;

  HeartbeatSlots(Scheduler scheduler, long interval) {
    this.scheduler = scheduler;
    this.interval = interval;
    this.ownSlot = HEARTBEAT_SLOT * scheduler.random().nextInt(HEARTBEAT_SLOTS);
  }

  /**
   * Returns when to send a heartbeat. All times are readings of {@link Scheduler#nanoTime}.
   *
   * @param dueAt one interval after the member last showed that it is up to date
   * @param previousAt when the member got its previous heartbeat, or null if it has had none
   */
  long align(long dueAt, @Nullable Long previousAt) {
    if (interval < CYCLE) {
      return dueAt; // rounding would add too many heartbeats
    }
    long wallClockOffset = scheduler.now().get(ChronoField.NANO_OF_SECOND) - scheduler.nanoTime();
    long sinceOwnSlot = Math.floorMod(dueAt + wallClockOffset - ownSlot, CYCLE);
    if (previousAt == null || dueAt - previousAt > interval + Limits.TICK) { // postponed by a call
      return dueAt + Math.floorMod(-sinceOwnSlot, HEARTBEAT_SLOT);
    }
    long sinceSlot = (sinceOwnSlot + CLOCK_TOLERANCE) % (returnsToOwnSlot ? CYCLE : HEARTBEAT_SLOT);
    return dueAt - Math.max(0, sinceSlot - CLOCK_TOLERANCE);
  }

  void heartbeatSent() {
    returnsToOwnSlot = scheduler.random().nextInt(HEARTBEAT_SLOTS) == 0;
  }
}
