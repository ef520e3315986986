package dev.rondo.etcd.lease;

import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.lease.pace.RenewalPace;
import org.jspecify.annotations.Nullable;

/**
 * Sends the renewals of a {@link RenewedLease} when they are due, and notices when a response is
 * late. Used by the renewer's tasks only.
 */
final class RenewalTimer {
  private final LeaseRenewer renewer;
  private final RenewedLease lease;
  private final RenewalPace pace = new RenewalPace();
  private boolean isDue; // a renewal is to be sent or confirmed
  private long waitingSince; // for that
  private @Nullable Timer timer; // until it is due, or its response is late

  RenewalTimer(LeaseRenewer renewer, RenewedLease lease) {
    this.renewer = renewer;
    this.lease = lease;
  }

  boolean isDue() {
    return isDue;
  }

  /** Returns when the wait for a response began. */
  long waitingSince() {
    return waitingSince;
  }

  /** Returns whether renewals are sent again until they are answered. */
  boolean isRepeated() {
    return lease.isConfirmed() && pace.isRepeated(ttl());
  }

  private long ttl() {
    return lease.ttl().toNanos();
  }

  /** A server has answered the renewal that was sent at {@code sentAt}. */
  void answered(String endpoint, long sentAt) {
    if (isDue) {
      pace.answered(endpoint, renewer.now() - sentAt, ttl());
    }
  }

  /** Schedules the renewal after the last one that was confirmed. */
  void schedule(long confirmedAt) {
    isDue = false;
    long passed = renewer.now() - confirmedAt;
    long latest = RenewalPace.latest(ttl());
    set(
        pace.isHurried()
            ? renewer.spread(RenewalPace.afterAnswer(ttl(), passed), latest - passed)
            : renewer.spread(RenewalPace.afterRenewal(ttl()), latest) - passed,
        this::renew);
  }

  /** Sends a renewal. */
  void renew() {
    awaitResponse();
    renewer.send(lease);
  }

  /** Sends a renewal later, because the server has refused the last one. */
  void renewLater() {
    set(lease.responseTimeout().toNanos(), this::renew);
  }

  /** Starts or restarts the response timeout. */
  void awaitResponse() {
    isDue = true;
    waitingSince = renewer.now();
    awaitResponse(lease.responseTimeout().toNanos());
  }

  private void awaitResponse(long timeout) {
    long repetition = RenewalPace.untilRepeated(ttl());
    if (isRepeated() && repetition < timeout) {
      set(
          repetition,
          () -> {
            renewer.sendAgain(lease.id());
            awaitResponse(timeout - repetition);
          });
    } else {
      set(timeout, () -> renewer.renewalTimedOut(lease));
    }
  }

  private void set(long nanos, Runnable task) {
    stop();
    timer = renewer.tasks().after(nanos, task);
  }

  void stop() {
    Timer.stop(timer);
  }
}
