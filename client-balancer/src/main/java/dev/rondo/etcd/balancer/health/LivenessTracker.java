package dev.rondo.etcd.balancer.health;

import dev.rondo.etcd.balancer.health.MemberEvidence.HealthReply;
import dev.rondo.etcd.balancer.health.MemberEvidence.Life;
import dev.rondo.etcd.balancer.health.MemberEvidence.Owed;
import java.util.OptionalLong;

/**
 * Collects the evidence that one member is responding, for {@link SilenceRules}. Calls and probes
 * may report on any thread. Health checks, elections and ticks are handled in gRPC's
 * synchronization context.
 */
public final class LivenessTracker {
  private final TickClock clock;
  private final Uploads uploads;
  private final ResponseTime time = new ResponseTime();

  private volatile boolean isHeard;
  private volatile Owed owed = Owed.NOTHING;
  private volatile long probedAt;
  private volatile long busyAt;
  private volatile boolean isStoreBlocked;
  private volatile boolean isMeasuredAgain; // a probe was answered after the identification
  private long heardAt;
  private HealthReply healthReply = HealthReply.NOT_ASKED;
  private boolean hasNewLeader;

  LivenessTracker(TickClock clock) {
    this.clock = clock;
    this.uploads = new Uploads(clock::nanoTime);
    this.heardAt = clock.nanoTime();
    this.probedAt = heardAt;
    this.busyAt = heardAt - Limits.IDLE;
  }

  public Uploads uploads() {
    return uploads;
  }

  /**
   * Records that data has arrived from the member. This runs for every response, so it writes the
   * volatile fields only if they change.
   */
  public void dataReceived() {
    if (!isHeard) {
      isHeard = true;
    }
    if (owed != Owed.NOTHING) {
      owed = Owed.NOTHING;
    }
  }

  /**
   * Records that the member owes a response although no call is waiting, for example because the
   * client has sent it a message on a stream. Any data from the member counts as that response.
   */
  public void expectResponse() {
    owed = Owed.RESPONSE;
    clock.start();
  }

  /**
   * Records that the member has been sent a status probe that the {@link Judge} did not request.
   * The judge then treats the member as probed, without waiting for {@link Limits#quiet}.
   */
  public void expectProbeResponse() {
    owed = Owed.PROBE_RESPONSE;
    clock.start();
  }

  /**
   * Records the duration of a probe that the member could answer without contacting its peers, such
   * as a status probe.
   */
  public void probeAnswered(long took) {
    time.probeAnswered(took);
    isMeasuredAgain = true;
    probedAt = clock.nanoTime();
    if (took >= Limits.BUSY_RESPONSE_TIME) {
      busyAt = probedAt;
    }
  }

  /** Records how long it took to identify the member on a new connection. */
  public void identified(long took) {
    time.responded(took);
    isMeasuredAgain = false;
  }

  /** See {@link MemberHealth#confirmedRoundTrip}. */
  OptionalLong confirmedRoundTrip() {
    return isMeasuredAgain ? OptionalLong.of(time.shortest()) : OptionalLong.empty();
  }

  /** Records the duration of any other answered request. */
  public void responded(long took) {
    time.responded(took);
  }

  public void healthCheckStarted() {
    healthReply = HealthReply.AWAITED;
  }

  public void healthAnswered(boolean isServing) {
    healthReply = isServing ? HealthReply.SERVING : HealthReply.NOT_SERVING;
  }

  /**
   * Returns whether the member answers gRPC health checks but nothing else. Health checks do not
   * access etcd's store, so the store is probably blocked.
   */
  boolean isStoreBlocked() {
    return isStoreBlocked;
  }

  void leaderElected() {
    hasNewLeader = true;
  }

  /** Returns the evidence for the current tick, and starts collecting for the next tick. */
  Life take() {
    Life life = peek();
    isStoreBlocked =
        !life.isHeard()
            && (isStoreBlocked
                || healthReply == HealthReply.SERVING
                || healthReply == HealthReply.NOT_SERVING);
    if (life.isHeard()) { // clearing it unconditionally could erase a concurrent report
      isHeard = false;
    }
    if (life.isHeard() || healthReply != HealthReply.AWAITED) {
      healthReply = HealthReply.NOT_ASKED;
    }
    heardAt = life.heardAt();
    hasNewLeader = false;
    return life;
  }

  Life peek() {
    long now = clock.nanoTime();
    boolean hasData = isHeard;

    return new Life(
        hasData,
        hasData ? now : heardAt,
        owed,
        healthReply,
        hasNewLeader,
        uploads.allowance(),
        time.shortest(),
        time.latest(),
        probedAt,
        busyAt);
  }
}
