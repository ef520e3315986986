package dev.rondo.etcd.balancer.health;

import static dev.rondo.etcd.balancer.health.Limits.TICK;

import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.balancer.health.ConnectionState.Purpose;
import dev.rondo.etcd.balancer.health.ConnectionState.WaitingRequest;
import dev.rondo.etcd.balancer.health.MemberEvidence.HealthReply;
import dev.rondo.etcd.balancer.health.MemberEvidence.LatestProbe;
import dev.rondo.etcd.balancer.health.MemberEvidence.Life;
import dev.rondo.etcd.balancer.health.MemberEvidence.Owed;
import dev.rondo.etcd.balancer.health.MemberEvidence.Quorum;
import dev.rondo.etcd.balancer.internal.MemberKey;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A fake member for {@link JudgeTest}, which produces the {@link MemberEvidence} that matches its
 * traits. If it answers a probe at all, it normally does so within one tick.
 */
final class ImaginedMember {
  /** How a member, or the client's connection to it, differs from the healthy case. */
  enum Trait {
    HEALTHY,
    FROZEN,
    /** The member is frozen for the first two seconds. */
    PAUSED,
    /** The member answers only gRPC health checks. */
    HUNG_DISK,
    /** The member answers only gRPC health checks, and reports {@code NOT_SERVING}. */
    NOT_SERVING,
    /** The member answers everything except quorum probes. */
    LAGGING,
    /**
     * An hour ago the member lost a round, and its probe timed out. It has not been probed since,
     * and now takes two ticks to answer, like a follower in another region.
     */
    FORGOTTEN,
    /** The member rejects quorum probes because it has no leader. */
    LEADERLESS,
    /** The other members elect a new leader after a second. */
    DEPOSED,
    LEARNER,
    /** The round-trip time to the member is 300 ms. */
    DISTANT,
    /** The member's latest status probe took 300 ms. */
    BUSY,
    /** The member has just spent a second on a login, hashing the password. */
    HASHING,
    /** The client is receiving a large response from the member. */
    SENDING,
    /** Large requests are being uploaded to the member, and may take a second to arrive. */
    UPLOAD,
    /** Like {@link #UPLOAD}, but the uploads begin only after the first probe. */
    LATER_UPLOAD,
    /** The connection's event loop stalls for a second after the first probe. */
    SLOW_LOOP,
    BLOCKED_LOOP,
    /** The request stops waiting at the member after the first probe. */
    DESERTED,
    /** The request was sent an hour ago, but the client's process has not run since then. */
    STARVED_CLIENT
  }

  private static final long SECOND = 20 * TICK;
  static final long LONG_AGO = -3_600 * SECOND;

  private final MemberKey key;
  private final List<Trait> traits;
  private final @Nullable Purpose waiting; // the kind of request that has been waiting since time 0

  Ruling ruling = Ruling.first(LivenessSettings.DEFAULT);
  private LatestProbe probe = new LatestProbe(2 * LONG_AGO, false, 2 * LONG_AGO, false);
  private long currentAt = 2 * LONG_AGO;
  private long awaitedAt = currentAt;
  private long heardAt = LONG_AGO;

  ImaginedMember(int id, String traits, @Nullable Purpose waiting) {
    this.key = new MemberKey(Endpoint.parse("http://member:2379"), id);
    this.traits = Stream.of(traits.split(" ", -1)).map(Trait::valueOf).toList();
    this.waiting = waiting;
    if (is(Trait.FORGOTTEN)) {
      awaitedAt = LONG_AGO;
      probe = new LatestProbe(awaitedAt, false, awaitedAt + SECOND, false);
      ruling =
          new Ruling(
              ruling.liveness(),
              new Lag.Overtaken(awaitedAt),
              ruling.suspectedFor(),
              ruling.backoffUntil(),
              ruling.heartbeatAt(),
              ruling.actions(),
              ruling.limits());
    }
  }

  long hashingTimeAt(long now) {
    return is(Trait.HASHING) ? Math.max(0, SECOND - now) : 0;
  }

  /**
   * Simulates the probes that the last ruling requested, and returns the evidence one tick later.
   */
  MemberEvidence evidenceAt(long now) {
    boolean responds =
        !is(Trait.FROZEN)
            && !is(Trait.HUNG_DISK)
            && !is(Trait.NOT_SERVING)
            && !(is(Trait.PAUSED) && now < 2 * SECOND);
    if ((wants(WantedAction.PROBE_QUORUM) || needsHeartbeatBy(now - TICK)) && !probe.isInFlight()) {
      probe = new LatestProbe(now - TICK, true, probe.endedAt(), probe.wasRefused());
      awaitedAt = currentAt < awaitedAt ? awaitedAt : probe.startedAt();
    }
    boolean isOnItsWay = is(Trait.FORGOTTEN) && now - probe.startedAt() < 2 * TICK;
    boolean endsProbe = probe.isInFlight() && responds && !is(Trait.LAGGING) && !isOnItsWay;
    if (endsProbe) {
      probe = new LatestProbe(probe.startedAt(), false, now - TICK, is(Trait.LEADERLESS));
      currentAt = probe.wasRefused() ? currentAt : probe.startedAt();
    }
    heardAt = endsProbe || (responds && wants(WantedAction.PROBE_STATUS)) ? now : heardAt;
    return new MemberEvidence(connection(now), life(now), quorum(now), ruling);
  }

  private ConnectionState connection(long now) {
    List<WaitingRequest> requests =
        waiting == null || (is(Trait.DESERTED) && now > 2 * TICK)
            ? List.of()
            : List.of(
                new WaitingRequest(
                    waiting, is(Trait.STARVED_CLIENT) ? LONG_AGO : 0, now, now, 0, 0));
    long probed = Math.max(0, now - 2 * TICK);
    long stalledFor =
        is(Trait.BLOCKED_LOOP) || (is(Trait.SLOW_LOOP) && probed <= SECOND) ? probed : 0;
    return new ConnectionState(
        key,
        true,
        true,
        !is(Trait.LEARNER),
        false,
        is(Trait.SENDING),
        is(Trait.SENDING),
        stalledFor,
        requests);
  }

  private Life life(long now) {
    HealthReply reply = HealthReply.NOT_ASKED;
    if (wants(WantedAction.CHECK_HEALTH)) {
      reply =
          is(Trait.HUNG_DISK)
              ? HealthReply.SERVING
              : is(Trait.NOT_SERVING) ? HealthReply.NOT_SERVING : HealthReply.AWAITED;
    }
    long allowance = is(Trait.UPLOAD) || (is(Trait.LATER_UPLOAD) && now > 3 * TICK) ? SECOND : 0;
    long roundTrip = is(Trait.DISTANT) ? 6 * TICK : 0;
    boolean isBusy = is(Trait.BUSY);
    return new Life(
        heardAt == now,
        heardAt,
        Owed.NOTHING,
        reply,
        is(Trait.DEPOSED) && now == SECOND,
        allowance,
        roundTrip,
        isBusy ? 6 * TICK : 0,
        isBusy ? now : heardAt,
        isBusy ? now : LONG_AGO);
  }

  private Quorum quorum(long now) {
    long awaitedFor = currentAt < awaitedAt ? now - awaitedAt : -1;
    return new Quorum(
        currentAt,
        awaitedAt,
        awaitedFor,
        probe.isInFlight() ? 0 : probe.endedAt() - probe.startedAt(),
        now - currentAt,
        now - probe.endedAt(),
        probe.wasRefused(),
        false,
        probe);
  }

  MemberVerdict verdict() {
    return Judge.verdict(ruling, probe.wasRefused());
  }

  boolean needsHeartbeatBy(long time) {
    return ruling.heartbeatAt().stream().anyMatch(due -> due <= time);
  }

  boolean wants(WantedAction action) {
    return ruling.actions().contains(action);
  }

  private boolean is(Trait trait) {
    return traits.contains(trait);
  }
}
