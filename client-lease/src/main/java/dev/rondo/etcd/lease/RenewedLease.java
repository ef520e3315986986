package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.lease.single.SingleRenewal;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state machine of a lease that the {@link LeaseRenewer} renews for one {@link
 * KeptLeaseHandle}. It moves from one {@link RenewalState} to another in the renewer's tasks only:
 *
 * <ul>
 *   <li>between {@code ACTIVE}, {@code AT_RISK} and {@code EXPIRED_UNCONFIRMED} by the time that is
 *       left,
 *   <li>to {@code LOST} when a server says that there is no such lease,
 *   <li>to {@code CLOSED} with the handle or the connection.
 * </ul>
 */
final class RenewedLease implements LeaseRegistry.Keeper {
  private static final Logger log = LoggerFactory.getLogger(RenewedLease.class);

  private final LeaseRenewer renewer;
  private final LeaseId id;
  private final LeaseNotifier notifier;
  private final RenewalTimer renewal;

  /**
   * Completes with a grant that leaves half of the time to live, or else with the first renewal.
   * Fails if the lease does not exist.
   */
  private final CompletableFuture<Void> confirmation = new CompletableFuture<>();

  private volatile boolean isReleased; // by the handle, before a task changes the state
  private volatile RenewalState renewalState;
  private @Nullable Timer nextCheck; // of the remaining time
  private @Nullable Long firstSentAt;

  RenewedLease(LeaseRenewer renewer, LeaseId id, RenewalState known, Executor executor) {
    this.renewer = renewer;
    this.id = id;
    this.renewalState = known;
    this.notifier = new LeaseNotifier(renewer, executor, () -> isReleased);
    this.renewal = new RenewalTimer(renewer, this);
    LeaseGrant grant = known.grant();
    if (grant != null) {
      if (known.remaining(renewer.now()).compareTo(grant.ttl().dividedBy(2)) >= 0) {
        confirmation.complete(null);
      }
      notifier.renewed(grant);
    }
  }

  LeaseId id() {
    return id;
  }

  Duration ttl() {
    return renewalState.ttl();
  }

  RenewalState known() {
    return renewalState;
  }

  LeaseNotifier notifier() {
    return notifier;
  }

  CompletableFuture<Void> confirmation() {
    return confirmation;
  }

  LeaseStatus statusAt(long time) {
    RenewalState known = renewalState;
    boolean isOver = known.state() != LeaseState.LOST && (isReleased || renewer.isClosed());
    return new LeaseStatus(
        isOver ? LeaseState.CLOSED : known.stateAt(time),
        known.remaining(time),
        Optional.ofNullable(known.reason()));
  }

  @Override
  public Optional<KeptLeaseStatus> kept() {
    if (!isConfirmed()) {
      return Optional.empty();
    }
    LeaseStatus now = statusAt(renewer.now());
    return now.state() == LeaseState.CLOSED || now.state() == LeaseState.LOST
        ? Optional.empty()
        : Optional.of(new KeptLeaseStatus(id, now.state(), ttl(), now.remaining()));
  }

  /** Makes the lease count as closed at once. The task {@link #leave} must follow. */
  void release() {
    isReleased = true;
  }

  /** Starts the renewals. To be called by a task, like the methods below. */
  void join() {
    if (isReleased) {
      renewer.registry().remove(this);
    } else {
      renewer.add(this);
    }
  }

  /** Stops the renewals. */
  void leave() {
    renewer.remove(this);
    closed();
  }

  /** Sends the first renewal, or schedules it if the lease was just granted. */
  void begin() {
    if (isConfirmed()) {
      schedule();
    } else {
      renewal.renew();
    }
  }

  /** Schedules the next renewal and the next check of the remaining time. */
  private void schedule() {
    renewal.schedule(renewalState.confirmedAt());
    checkTime();
  }

  /** Sends a renewal, and starts or restarts the response timeout. */
  void renew() {
    renewal.renew();
  }

  /** Renews the lease now if no renewal is due yet. */
  void renewUnlessDue() {
    if (!renewal.isDue() && !renewalState.isOver()) {
      renewal.renew();
    }
  }

  /** Returns whether a server has confirmed that the lease exists. */
  boolean isConfirmed() {
    return renewalState.isConfirmed();
  }

  /** Returns whether no server has confirmed that the lease has time left. */
  boolean mayHaveExpired() {
    return !isConfirmed() || renewalState.remaining(renewer.now()).isZero();
  }

  /** A renewal is on its way. */
  void sent() {
    if (firstSentAt == null) {
      firstSentAt = renewer.now();
    }
    awaitResponse();
  }

  /** Returns when the first renewal was sent; null if none was. */
  @Nullable Long firstSentAt() {
    return firstSentAt;
  }

  /** Starts or restarts the response timeout. */
  void awaitResponse() {
    renewal.awaitResponse();
  }

  /** Returns whether renewals are sent again until they are answered. */
  boolean isRepeated() {
    return renewal.isRepeated();
  }

  /** Returns when the wait for a response began. */
  long waitingSince() {
    return renewal.waitingSince();
  }

  /** Returns how long a response may take before the stream counts as unresponsive. */
  Duration responseTimeout() {
    return renewalState.responseTimeout(renewer.now());
  }

  /**
   * Returns whether a response is older than the last one that counted. A renewal that is due is
   * then sent, because it may have waited for that response.
   */
  private boolean dropIfOutdated(long sentAt) {
    boolean isOutdated = isConfirmed() && sentAt - renewalState.confirmedAt() < 0;
    if (isOutdated && renewal.isDue() && !renewalState.isOver()) {
      renewal.renew();
    }
    return isOutdated;
  }

  /**
   * The lease was renewed by the request that was sent at {@code sentAt}. A response that was late
   * changes nothing if a later renewal was confirmed before.
   */
  void renewed(LeaseGrant grant, long sentAt, String endpoint) {
    if (dropIfOutdated(sentAt)) {
      return;
    }
    renewalState = renewalState.renewed(sentAt, grant);
    renewal.answered(endpoint, sentAt);
    confirmation.complete(null);
    schedule();
    notifier.renewed(grant);
  }

  /**
   * A member that may be a deposed leader has confirmed a renewal. The lease is certain to last
   * only from {@code countsFrom} on, and is renewed again soon.
   */
  void renewedInDoubt(LeaseGrant grant, long countsFrom, String endpoint) {
    if (renewalState.isOver()) {
      return;
    }
    if (countsFrom - renewalState.confirmedAt() > 0) {
      renewalState = renewalState.renewed(countsFrom, grant);
      checkTime();
    }
    unconfirmed(
        RenewalStreams.failure(
            Code.UNAVAILABLE,
            endpoint,
            "the member confirmed the renewal, but may be a deposed leader because it has not shown"
                + " that it has a quorum; retrying"));
    renewal.renewLater();
  }

  /**
   * The server at {@code endpoint} has reported that there is no such lease.
   *
   * @return false if that was before the lease was granted again under the same id
   */
  boolean lost(String endpoint, long sentAt) {
    if (dropIfOutdated(sentAt)) {
      return false;
    }
    LeaseLoss.Reason reason =
        renewalState.remaining(renewer.now()).isZero()
            ? LeaseLoss.Reason.EXPIRED
            : LeaseLoss.Reason.REVOKED;
    log.debug("{} reports that lease {} no longer exists: {}", endpoint, id, reason);
    if (isConfirmed() && !isReleased && !notifier.isLossHandled()) {
      reportUnhandled(reason);
    }
    confirmation.completeExceptionally(SingleRenewal.notFound());
    setState(LeaseState.LOST, renewer.now());
    renewer.registry().remove(this);
    renewal.stop();
    checkTime();
    notifier.lost(new LeaseLoss(id, reason));
    return true;
  }

  private void reportUnhandled(LeaseLoss.Reason reason) {
    String warning =
        ("lease %s %s, so etcd has deleted its keys; add an onLoss listener, or use selfHealing"
                + " to restore the lease and its bound keys automatically")
            .formatted(id, reason == LeaseLoss.Reason.EXPIRED ? "has expired" : "was revoked");
    renewer.calls().reportUnhandledEnd("lease", Code.LEASE_NOT_FOUND, warning);
  }

  /** An attempt to renew the lease has failed. The renewer retries. */
  void unconfirmed(EtcdException reason) {
    EtcdException last = renewalState.reason();
    boolean isNews = last == null || last.code() != reason.code();
    if (isNews && isConfirmed() && reason.code() == Code.PERMISSION_DENIED) {
      log.warn(
          "lease {} will expire because etcd rejects its renewals; give the etcd user write"
              + " permission for every key of the lease: {}",
          id,
          reason.getMessage());
    }
    renewalState = renewalState.because(reason);
  }

  /** A server has refused to renew this lease. Tries again later, because that may change. */
  void refused(EtcdException reason) {
    unconfirmed(reason);
    confirmation.completeExceptionally(reason);
    renewal.renewLater();
  }

  /** The handle or the connection was closed. */
  void closed() {
    renewer.registry().remove(this);
    if (!renewalState.isOver()) {
      confirmation.completeExceptionally(BindingRpcs.closed());
      setState(LeaseState.CLOSED, renewer.now());
      renewal.stop();
      Timer.stop(nextCheck);
      notifier.closed();
    }
  }

  /**
   * Updates the state and calls expiry listeners, both by the remaining time, and schedules the
   * next check.
   */
  void checkTime() {
    Timer.stop(nextCheck);
    RenewalState now = renewalState;
    if (now.state() == LeaseState.CLOSED) {
      return;
    }
    long time = renewer.now();
    long left = now.remaining(time).toNanos();
    long atRisk = now.atRisk();
    setState(now.stateAt(time), time);
    long next = Math.max(left > atRisk ? atRisk : 0, notifier.timeLeft(left));
    if (left > 0) { // else the next renewal restarts the checks
      nextCheck = renewer.tasks().after(left - next, this::checkTime);
    }
  }

  private void setState(LeaseState state, long time) {
    if (state == renewalState.state()) {
      return;
    }
    renewalState = renewalState.as(state);
    log.debug("lease {} is {}", id, state);
    notifier.stateChanged(statusAt(time));
  }
}
