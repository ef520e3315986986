package dev.rondo.etcd.seeds.fault;

import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import java.time.Duration;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** One fault: whom it concerns, and when. Times are nanoseconds since the start of the run. */
public final class LoggedFault {
  private final FaultEffect effect;
  private final @Nullable SimulatedMember member; // null if it concerns all
  private final @Nullable SimulatedProcess process; // likewise
  private final long start;
  private Duration delay = Duration.ZERO;
  private long end = Long.MAX_VALUE;

  LoggedFault(
      FaultEffect effect,
      @Nullable SimulatedMember member,
      @Nullable SimulatedProcess process,
      long start) {
    this.effect = effect;
    this.member = member;
    this.process = process;
    this.start = start;
  }

  void setDelay(Duration given) {
    delay = given;
  }

  public void endAt(long time) {
    end = Math.min(end, time);
  }

  public FaultEffect effect() {
    return effect;
  }

  public long start() {
    return start;
  }

  /**
   * Returns by how much a slow member is late, or by how much a message has put off its silence.
   */
  public Duration delay() {
    return delay;
  }

  public boolean isAnyOf(FaultEffect... effects) {
    return Arrays.asList(effects).contains(effect);
  }

  public boolean concerns(SimulatedMember other) {
    return member == null || member.equals(other);
  }

  public boolean concerns(SimulatedProcess other) {
    return process == null || process.equals(other);
  }

  /** Returns whether the fault had not ended before this time. */
  public boolean lastsUntil(long time) {
    return end >= time;
  }

  /** Returns for how long the fault was there between two times. */
  public Duration overlap(long from, long to) {
    return Duration.ofNanos(Math.max(0, Math.min(end, to) - Math.max(start, from)));
  }

  @Override
  public String toString() {
    return effect
        + (member == null ? "" : " " + member)
        + (delay.isZero() ? "" : " by " + delay.toMillis() + " ms")
        + " from "
        + start / 1_000_000
        + (end == Long.MAX_VALUE ? "" : " to " + end / 1_000_000)
        + " ms";
  }
}
