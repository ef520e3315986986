package dev.rondo.etcd.balancer.health;

import dev.rondo.etcd.balancer.health.MemberEvidence.HealthReply;
import dev.rondo.etcd.balancer.health.MemberEvidence.Life;
import dev.rondo.etcd.balancer.health.MemberEvidence.Owed;
import dev.rondo.etcd.balancer.limits.Limits;
import dev.rondo.etcd.balancer.limits.ResponseTime;
import dev.rondo.etcd.balancer.limits.Uploads;

/**
 * Collects what shows that one member responds. Calls and probes report on any thread. Health
 * checks, elections and ticks are handled in gRPC's synchronization context.
 */
public final class SignsOfLife {
  private final TickClock clock;
  private final Uploads uploads;
  private final ResponseTime time = new ResponseTime();

  private volatile boolean isHeard;
  private volatile Owed owed = Owed.NOTHING;
  private volatile long probedAt;
  private volatile long busyAt;
  private volatile boolean isStoreBlocked;
  private long heardAt;
  private HealthReply healthReply = HealthReply.NOT_ASKED;
  private boolean hasNewLeader;

  SignsOfLife(TickClock clock) {
    this.clock = clock;
    this.uploads = new Uploads(clock::nanoTime);
    this.heardAt = clock.nanoTime();
    this.probedAt = heardAt;
    this.busyAt = heardAt - Limits.IDLE;
  }

  public Uploads uploads() {
    return uploads;
  }

  /** Records that data has arrived. Called for every response, so it avoids volatile writes. */
  public void dataReceived() {
    if (!isHeard) {
      isHeard = true;
    }
    if (owed != Owed.NOTHING) {
      owed = Owed.NOTHING;
    }
  }

  /** Records a request that is no call in flight. A response is due until data arrives. */
  public void expectResponse() {
    owed = Owed.RESPONSE;
    clock.start();
  }

  /** The same for a probe that the judge has not asked for. */
  public void expectProbeResponse() {
    owed = Owed.PROBE_RESPONSE;
    clock.start();
  }

  /** Records a probe that the member has answered without its peers. */
  public void probeAnswered(long took) {
    time.probeAnswered(took);
    probedAt = clock.nanoTime();
    if (took >= Limits.BUSY_RESPONSE_TIME) {
      busyAt = probedAt;
    }
  }

  /** Records the time of any other response. */
  public void responded(long took) {
    time.responded(took);
  }

  public void healthCheckStarted() {
    healthReply = HealthReply.AWAITED;
  }

  public void healthAnswered(boolean isServing) {
    healthReply = isServing ? HealthReply.SERVING : HealthReply.NOT_SERVING;
  }

  /** Returns whether only health checks are answered, which do not wait for the store. */
  boolean isStoreBlocked() {
    return isStoreBlocked;
  }

  void leaderElected() {
    hasNewLeader = true;
  }

  /** Returns the evidence, and begins the next tick. */
  Life take() {
    Life life = peek();
    isStoreBlocked =
        !life.isHeard()
            && (isStoreBlocked
                || healthReply == HealthReply.SERVING
                || healthReply == HealthReply.NOT_SERVING);
    if (life.isHeard()) { // an unconditional write could lose data that arrives just now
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
