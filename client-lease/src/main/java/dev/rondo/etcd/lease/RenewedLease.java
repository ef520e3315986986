package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state machine of a lease that the {@link LeaseRenewer} renews for one {@link
 * KeptLeaseHandle}. Its {@link RenewalState} changes only on the renewer's task loop:
 *
 * <ul>
 *   <li>between {@code ACTIVE}, {@code AT_RISK} and {@code EXPIRED_UNCONFIRMED}, depending on the
 *       remaining time,
 *   <li>to {@code LOST} when a server reports that the lease does not exist,
 *   <li>to {@code CLOSED} when the handle or the connection is closed.
 * </ul>
 */
final class RenewedLease implements LeaseRegistry.Keeper {
  private static final Logger log = LoggerFactory.getLogger(RenewedLease.class);

  private final LeaseRenewer renewer;
  private final LeaseId id;
  private final LeaseNotifier notifier;
  private final RenewalTimer renewal;

  /**
   * Completes immediately if at least half of the TTL is left after the grant, and otherwise when
   * the first renewal is confirmed. Fails if the lease does not exist, its renewal is rejected, or
   * the handle is closed.
   */
  private final CompletableFuture<Void> confirmation = new CompletableFuture<>();

  private volatile boolean isReleased; // set by the handle, before the state changes
  private volatile RenewalState renewalState;
  private @Nullable Timer nextCheck; // runs checkTime()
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

  /**
   * Makes the lease report {@code CLOSED} immediately. The caller must then run {@link
   * #stopRenewals} on the task loop.
   */
  void release() {
    isReleased = true;
  }

  /** Starts the renewals. This method and all methods below must be called on the task loop. */
  void startRenewals() {
    if (isReleased) {
      renewer.registry().remove(this);
    } else {
      renewer.add(this);
    }
  }

  /** Stops the renewals. */
  void stopRenewals() {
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

  /** Renews the lease now, unless a renewal is already queued or in flight. */
  void renewUnlessDue() {
    if (!renewal.isDue() && !renewalState.isOver()) {
      renewal.renew();
    }
  }

  /**
   * Returns whether less than a tenth of the renewal interval has passed since the last renewal.
   */
  boolean wasJustRenewed() {
    return renewer.now() - renewalState.confirmedAt()
        < RenewalPace.afterRenewal(ttl().toNanos()) / 10;
  }

  /** Returns whether a server has confirmed that the lease exists. */
  boolean isConfirmed() {
    return renewalState.isConfirmed();
  }

  /**
   * Returns whether the lease has never been confirmed, or has expired according to the client's
   * clock.
   */
  boolean mayHaveExpired() {
    return !isConfirmed() || renewalState.remaining(renewer.now()).isZero();
  }

  /** Called when a renewal has been sent. Restarts the response timeout. */
  void sent() {
    if (firstSentAt == null) {
      firstSentAt = renewer.now();
    }
    awaitResponse();
  }

  /** Returns when the first renewal was sent; null if no renewal has been sent yet. */
  @Nullable Long firstSentAt() {
    return firstSentAt;
  }

  /** Starts or restarts the response timeout. */
  void awaitResponse() {
    renewal.awaitResponse();
  }

  /** Returns whether an unanswered renewal is repeated; see {@link RenewalTimer#isRepeated}. */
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
   * Returns whether a response must be ignored, because its request was sent before the last
   * confirmed grant or renewal. In that case, a renewal that is due is sent now, because it may
   * have been held back to wait for the ignored response.
   */
  private boolean dropIfOutdated(long sentAt) {
    boolean isOutdated = isConfirmed() && sentAt - renewalState.confirmedAt() < 0;
    if (isOutdated && renewal.isDue() && !renewalState.isOver()) {
      renewal.renew();
    }
    return isOutdated;
  }

  /**
   * Handles the confirmation of the renewal that was sent at {@code sentAt}. The confirmation is
   * ignored if a more recent renewal has already been confirmed.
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
   * Handles a confirmation from a member that may be a deposed leader. The TTL can safely be
   * counted only from {@code countsFrom}, which is earlier than the renewal's send time. The client
   * renews the lease again soon.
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
            "the member confirmed the renewal, but has not shown that it has a quorum, so it may be"
                + " a deposed leader whose confirmation is not valid; the client renews again"));
    renewal.renewLater();
  }

  /**
   * Handles a report from the server at {@code endpoint} that the lease does not exist.
   *
   * @return false if the report is outdated and was ignored, because the lease has since been
   *     granted again with the same ID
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
    String loss = reason == LeaseLoss.Reason.EXPIRED ? "has expired" : "was revoked";
    String warning =
        "lease %s %s, so etcd has deleted its keys;".formatted(id, loss)
            + " add an onLoss listener, or use selfHealing to restore the lease and its bound keys"
            + " automatically";
    renewer.calls().reportUnhandledEnd("lease", Code.LEASE_NOT_FOUND, warning);
  }

  /** Records why an attempt to renew the lease has failed. The renewer retries. */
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

  /**
   * Handles a renewal that the server has rejected. Retries later, because the cause, such as a
   * missing permission, may go away.
   */
  void refused(EtcdException reason) {
    unconfirmed(reason);
    confirmation.completeExceptionally(reason);
    renewal.renewLater();
  }

  /** Called when the handle or the connection has been closed. */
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
   * Checks the remaining time: updates the state, calls the near-expiry listeners that are due, and
   * schedules the next check.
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
    if (left > 0) { // otherwise the next confirmed renewal restarts the checks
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
