package dev.rondo.etcd.balancer.health;

import java.util.OptionalLong;

/**
 * Tracks how up to date the watches of one stream are, as the latest time up to which they have
 * received all changes. The watch heartbeat proves that the member is up to date, but its response
 * can overtake events that are still queued. The result therefore depends on the stream's state:
 *
 * <ul>
 *   <li>A quiet stream, which has received no events recently, is as up to date as its member.
 *   <li>A busy stream is only as up to date as its latest events.
 *   <li>A stream whose events arrive late has a backlog. etcd then serves its watches in any order,
 *       so each watch is only as up to date as its own events.
 * </ul>
 *
 * <p>Thread-safe.
 */
public final class StreamFreshness {
  // Guarded by this.
  private final RevisionTimeline timeline = new RevisionTimeline();
  private OptionalLong currentAt = OptionalLong.empty(); // applies to all watches
  private OptionalLong busyUntil = OptionalLong.empty();
  private OptionalLong backlogUntil = OptionalLong.empty();
  private OptionalLong revisionWantedFor = OptionalLong.empty();
  // Set by beginWait, and cleared when currentAt advances.
  private OptionalLong waitUntil = OptionalLong.empty();
  // The confirmation that a busy network has delayed; see networkIsBusy.
  private OptionalLong delayed = OptionalLong.empty();
  private boolean isNetworkBusy; // in the current tick
  private long latestEvents; // the revision at which the latest events became due
  private boolean isPaused;

  /**
   * Records that every change made before {@code time} has a revision of at most {@code revision}.
   */
  public synchronized void revisionShown(long time, long revision) {
    timeline.add(time, revision);
  }

  /**
   * Records the arrival of a message with events.
   *
   * @param revision the revision that dates the message, or 0 if that is unknown. The message's
   *     delay counts from when the cluster reached this revision. It is normally the revision of
   *     the first event. Events that are replayed from the history are old without being delayed,
   *     so for them it is the revision in the header
   */
  public synchronized void eventsReceived(long revision, long now) {
    busyUntil = OptionalLong.of(now + Limits.QUIET_STREAM);
    if (revision == 0) {
      return;
    }
    latestEvents = revision;
    OptionalLong before = timeline.before(revision);
    if (isAfter(currentAt, before)) {
      currentAt = before; // the stream had seemed quiet, but these events were on their way
    }
    if (timeline.hadReached(revision, now - Limits.BACKLOG)) {
      backlogUntil = OptionalLong.of(now + Limits.BACKLOG_PAUSE);
    }
  }

  /**
   * Records that the client has stopped or resumed reading from the stream. A paused stream
   * receives no events even if some are waiting, so it must not count as quiet.
   */
  public synchronized void setPaused(boolean isPaused, long now) {
    this.isPaused = isPaused;
    stayBusyUntil(now + Limits.QUIET_STREAM);
  }

  /**
   * Records that the network is busy with responses to calls. Events may be queued behind those
   * responses, so a new confirmation that the member is up to date takes effect only after {@link
   * Limits#BACKLOG_PAUSE}. Confirmations that arrive meanwhile have to wait for a delay of their
   * own.
   *
   * <p>If the confirmation is the first after a stall ({@link Limits#STALL}), events may be queued
   * for seconds, so the delay is extended. It then ends as soon as the network is free again, or
   * the member has confirmed that it is up to date by answering a request that started after the
   * original delay.
   */
  public synchronized void networkIsBusy(OptionalLong confirmedAt, long now) {
    if (!isAfter(confirmedAt, currentAt)) {
      return;
    }
    isNetworkBusy = true;
    if (delayed.isEmpty()) {
      delayed = confirmedAt;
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

  /**
   * Delays the effect of a confirmation, so that events which it may have overtaken can arrive
   * first. The next delay can begin only after the stream has become up to date to a later time
   * than before. Otherwise a network that stays busy would renew the delay forever.
   */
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
   * Updates the stream's state for one tick, and returns whether the stream is quiet.
   *
   * @param confirmedAt when the stream's member was last known to be up to date
   * @param latest the highest revision that the client has seen in any response
   */
  public synchronized boolean tick(OptionalLong confirmedAt, long latest, long now) {
    if (isAfter(currentAt, confirmedAt)) {
      currentAt = confirmedAt; // the connection has turned out to lead to an L7 load balancer
    }
    if (currentAt.isPresent() && endsStall(confirmedAt)) {
      beginWait(now + Limits.QUIET_STREAM); // a lack of events during a stall proves nothing
    }
    boolean isQuiet = !isPaused && isAfter(OptionalLong.of(now), busyUntil);
    boolean isDelayed = isNetworkBusy && !endsStall(confirmedAt) && isAfter(confirmedAt, delayed);
    OptionalLong usable = isDelayed ? delayed : confirmedAt;
    OptionalLong reached = isQuiet ? usable : timeline.before(latestEvents);
    boolean advances = isAfter(reached, currentAt) && isAfter(reached, backlogUntil);
    if (advances) {
      currentAt = reached;
      waitUntil = OptionalLong.empty();
      timeline.add(reached.getAsLong(), latest); // in case the confirmation had no revision
    }
    if (advances || isQuiet) {
      delayed = OptionalLong.empty();
    }
    isNetworkBusy = false;
    return isQuiet;
  }

  /**
   * Returns whether the caller should ask etcd for its revision, because the latest confirmation
   * did not contain one. Returns true at most once for each confirmation.
   */
  public synchronized boolean wantsRevision(OptionalLong confirmedAt) {
    boolean isNew = isAfter(confirmedAt, revisionWantedFor);
    revisionWantedFor = confirmedAt;
    return isNew && isAfter(confirmedAt, timeline.before(Long.MAX_VALUE));
  }

  /**
   * Returns the latest time at which the cluster is known not to have reached this revision yet, or
   * empty if no such time is known.
   */
  public synchronized OptionalLong timeBefore(long revision) {
    return timeline.before(revision);
  }

  /**
   * Returns the latest time up to which a watch has received all changes, or empty if that is
   * unknown.
   *
   * @param next the next revision that the watch needs
   */
  public synchronized OptionalLong currentAt(long next) {
    OptionalLong own = timeline.before(next);
    return isAfter(own, currentAt) ? own : currentAt;
  }

  /**
   * Returns whether {@code one} is later than {@code other}. An empty value counts as earlier than
   * any time.
   */
  private static boolean isAfter(OptionalLong one, OptionalLong other) {
    return one.isPresent() && (other.isEmpty() || one.getAsLong() - other.getAsLong() > 0);
  }
}
