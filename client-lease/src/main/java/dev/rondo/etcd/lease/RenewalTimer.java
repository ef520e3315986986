package dev.rondo.etcd.lease;

import dev.rondo.etcd.balancer.internal.runtime.Timer;
import org.jspecify.annotations.Nullable;

/**
 * The timer of one {@link RenewedLease}: it triggers each renewal when it is due, and detects an
 * overdue response. Confined to the renewer's task loop.
 */
final class RenewalTimer {
  private final LeaseRenewer renewer;
  private final RenewedLease lease;
  private final RenewalPace pace = new RenewalPace();
  private boolean isDue; // a renewal is queued or in flight
  private long waitingSince; // when the response timeout last started
  private @Nullable Timer timer; // for the next renewal, or for the response timeout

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

  /** Returns whether an unanswered renewal is repeated; see {@link RenewalPace#isRepeated}. */
  boolean isRepeated() {
    return lease.isConfirmed() && pace.isRepeated(ttl());
  }

  private long ttl() {
    return lease.ttl().toNanos();
  }

  /** Records the latency of the response to the renewal that was sent at {@code sentAt}. */
  void answered(String endpoint, long sentAt) {
    if (isDue) {
      pace.answered(endpoint, renewer.now() - sentAt, ttl());
    }
  }

  /**
   * Schedules the next renewal, given that the last confirmed renewal was sent at {@code
   * confirmedAt}.
   */
  void schedule(long confirmedAt) {
    isDue = false;
    long passed = renewer.now() - confirmedAt;
    long latest = RenewalPace.latest(ttl());
    set(
        pace.shouldRenewEarly()
            ? renewer.addJitter(RenewalPace.afterAnswer(ttl(), passed), latest - passed)
            : renewer.addJitter(RenewalPace.afterRenewal(ttl()), latest) - passed,
        this::renew);
  }

  /** Sends a renewal. */
  void renew() {
    awaitResponse();
    renewer.send(lease);
  }

  /**
   * Schedules another renewal after one response timeout, because the last renewal was rejected or
   * its confirmation cannot be trusted.
   */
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
    long repetition = RenewalPace.repeatInterval(ttl());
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
