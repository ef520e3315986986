package dev.rondo.etcd.balancer.health;

import dev.rondo.etcd.balancer.limits.Limits;
import java.util.OptionalLong;

/**
 * When the watches of one stream had received all changes. A heartbeat overtakes events that wait
 * for the bandwidth, so what counts depends on the stream:
 *
 * <ul>
 *   <li>If it is quiet, it is as current as its member.
 *   <li>If it is busy, it is as current as its latest events.
 *   <li>If those are late, it has a backlog, in which etcd serves watches in any order. Each is
 *       then only as current as its own events.
 * </ul>
 *
 * <p>Safe for use by many threads.
 */
public final class StreamFreshness {
  // Guarded by this.
  private final RevisionTimeline timeline = new RevisionTimeline();
  private OptionalLong currentAt = OptionalLong.empty(); // of all watches
  private OptionalLong busyUntil = OptionalLong.empty();
  private OptionalLong backlogUntil = OptionalLong.empty();
  private OptionalLong revisionWantedFor = OptionalLong.empty();
  private OptionalLong waitUntil = OptionalLong.empty(); // since currentAt last advanced
  private long latestEvents; // the revision at which they became due
  private boolean isPaused;

  /** Records that no change before this time has a higher revision. */
  public synchronized void revisionShown(long time, long revision) {
    timeline.add(time, revision);
  }

  /** Records a message with events that became due at this revision; 0 if that is unknown. */
  public synchronized void eventsReceived(long revision, long now) {
    busyUntil = OptionalLong.of(now + Limits.QUIET_STREAM);
    if (revision == 0) {
      return;
    }
    latestEvents = revision;
    OptionalLong before = timeline.before(revision);
    if (isAfter(currentAt, before)) {
      currentAt = before; // the stream only seemed quiet
    }
    if (timeline.hadReached(revision, now - Limits.BACKLOG)) {
      backlogUntil = OptionalLong.of(now + Limits.BACKLOG_PAUSE);
    }
  }

  /** Records that the client has stopped or resumed reading. A paused stream only seems quiet. */
  public synchronized void setPaused(boolean isPaused, long now) {
    this.isPaused = isPaused;
    stayBusyUntil(now + Limits.QUIET_STREAM);
  }

  /**
   * Records that many bytes of responses are arriving. Events may wait behind them, so a
   * confirmation counts a little later. After a stall they may wait for seconds, until the line is
   * free or a later confirmation has come through it.
   */
  public synchronized void lineIsBusy(OptionalLong confirmedAt, long now) {
    if (!isAfter(confirmedAt, currentAt)) {
      return;
    }
    beginWait(now + Limits.BACKLOG_PAUSE);
    if (endsStall(confirmedAt) && isAfter(waitUntil, confirmedAt)) {
      stayBusyUntil(now + Limits.QUIET_STREAM);
    }
  }

  private boolean endsStall(OptionalLong confirmedAt) {
    return confirmedAt.isPresent()
        && isAfter(OptionalLong.of(confirmedAt.getAsLong() - Limits.STALL), currentAt);
  }

  /** Lets a confirmation wait for the events that it may have overtaken, unless one has already. */
  private void beginWait(long until) {
    if (waitUntil.isEmpty()) {
      waitUntil = OptionalLong.of(until);
      stayBusyUntil(until);
    }
  }

  private void stayBusyUntil(long time) {
    if (isAfter(OptionalLong.of(time), busyUntil)) {
      busyUntil = OptionalLong.of(time);
    }
  }

  /**
   * Counts a tick, and returns whether the stream is quiet.
   *
   * @param confirmedAt when the member of the stream was last known to be current
   * @param latest the highest revision in any response
   */
  public synchronized boolean tick(OptionalLong confirmedAt, long latest, long now) {
    if (isAfter(currentAt, confirmedAt)) {
      currentAt = confirmedAt; // the connection has turned out to lead to a balancer
    }
    if (currentAt.isPresent() && endsStall(confirmedAt)) {
      beginWait(now + Limits.QUIET_STREAM); // the silence during the stall says nothing
    }
    boolean isQuiet = !isPaused && isAfter(OptionalLong.of(now), busyUntil);
    OptionalLong reached = isQuiet ? confirmedAt : timeline.before(latestEvents);
    if (isAfter(reached, currentAt) && isAfter(reached, backlogUntil)) {
      currentAt = reached;
      waitUntil = OptionalLong.empty();
      timeline.add(reached.getAsLong(), latest); // in case the confirmation had no revision
    }
    return isQuiet;
  }

  /** Returns true, once, if the stream needs the revision that a confirmation has not shown. */
  public synchronized boolean wantsRevision(OptionalLong confirmedAt) {
    boolean isNew = isAfter(confirmedAt, revisionWantedFor);
    revisionWantedFor = confirmedAt;
    return isNew && isAfter(confirmedAt, timeline.before(Long.MAX_VALUE));
  }

  /** Returns the latest time at which this revision is known not to have existed. */
  public synchronized OptionalLong timeBefore(long revision) {
    return timeline.before(revision);
  }

  /** Returns when a watch that needs the revision {@code next} had all changes. */
  public synchronized OptionalLong currentAt(long next) {
    OptionalLong own = timeline.before(next);
    return isAfter(own, currentAt) ? own : currentAt;
  }

  /** An empty time is before all others. */
  private static boolean isAfter(OptionalLong one, OptionalLong other) {
    return one.isPresent() && (other.isEmpty() || one.getAsLong() - other.getAsLong() > 0);
  }
}
