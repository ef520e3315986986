package dev.rondo.etcd.lease;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Subscription;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Implements {@link KeptLease} on top of the state machine {@link RenewedLease}. When several
 * handles share a lease, each handle has its own {@code RenewedLease}, and closing the last handle
 * revokes the lease.
 */
final class KeptLeaseHandle implements KeptLease {
  private final LeaseRenewer renewer;
  private final RenewedLease lease;
  private final Supplier<CompletableFuture<?>> revoke;
  private final Executor executor; // calls the listeners
  private final Set<RenewedLease> open; // one per open handle; shared, guarded by itself

  /**
   * Creates a handle for a lease that has just been granted or renewed. The handle does nothing
   * until {@link #start} is called.
   *
   * @param start the time from which the TTL counts: that of the grant or renewal, or a little
   *     earlier
   * @param revoke called when the last handle is closed
   * @param executor calls the listeners
   */
  KeptLeaseHandle(
      LeaseRenewer renewer,
      LeaseGrant grant,
      long start,
      Supplier<CompletableFuture<?>> revoke,
      Executor executor) {
    this(
        renewer,
        grant.id(),
        RenewalState.unconfirmed(start).renewed(start, grant),
        revoke,
        executor,
        new LinkedHashSet<>());
    open.add(lease);
  }

  /**
   * Creates a handle for a lease that was granted elsewhere, and that may not exist. The handle
   * must not be handed out before its {@link #confirmation} has completed.
   */
  static KeptLeaseHandle existing(LeaseRenewer renewer, LeaseId id, Executor executor) {
    KeptLeaseHandle handle =
        new KeptLeaseHandle(
            renewer,
            id,
            RenewalState.unconfirmed(renewer.now()),
            () -> CompletableFuture.completedFuture(null), // only its owner revokes the lease
            executor,
            new LinkedHashSet<>());
    handle.open.add(handle.lease);
    return handle;
  }

  private KeptLeaseHandle(
      LeaseRenewer renewer,
      LeaseId id,
      RenewalState known,
      Supplier<CompletableFuture<?>> revoke,
      Executor executor,
      Set<RenewedLease> open) {
    this.renewer = renewer;
    this.lease = new RenewedLease(renewer, id, known, executor);
    this.revoke = revoke;
    this.executor = executor;
    this.open = open;
  }

  void start() {
    renewer.registry().add(lease); // not in a task, so that keptLeases() lists it immediately
    renewer.tasks().execute(lease::startRenewals);
  }

  /** Returns a future that completes when a server has confirmed that the lease exists. */
  CompletableFuture<Void> confirmation() {
    return lease.confirmation();
  }

  /** See {@link LeaseRenewer#stalledFor}. Must be called on the renewer's task loop. */
  Duration stalledFor() {
    return renewer.stalledFor(lease);
  }

  /** Renews the lease now, unless a renewal is already queued or in flight. */
  void renewNow() {
    renewer.tasks().execute(lease::renewUnlessDue);
  }

  @Override
  public LeaseId id() {
    return lease.id();
  }

  @Override
  public Duration ttl() {
    return lease.ttl();
  }

  @Override
  public LeaseStatus status() {
    return lease.statusAt(renewer.now());
  }

  @Override
  public Subscription onStateChange(Consumer<LeaseStatus> listener) {
    return lease.notifier().onStateChange(listener);
  }

  @Override
  public Subscription onRenewal(Consumer<LeaseGrant> listener) {
    return lease.notifier().onRenewal(listener);
  }

  @Override
  public Subscription onNearExpiry(Duration before, Runnable listener) {
    requireNonNull(before, "before");
    requireNonNull(listener, "listener");
    Duration most = ttl().dividedBy(3);
    if (before.isNegative() || before.compareTo(most) > 0) {
      throw new IllegalArgumentException(
          "'before' must be between 0 s and "
              + DurationText.of(most)
              + " (a third of the TTL), but was "
              + DurationText.of(before)
              + "; a larger value could trigger the listener while renewals are still on time");
    }
    Subscription subscription = lease.notifier().onNearExpiry(before, listener);
    renewer.tasks().execute(lease::checkTime);
    return subscription;
  }

  @Override
  public Subscription onLoss(Consumer<LeaseLoss> listener) {
    return lease.notifier().onLoss(listener);
  }

  @Override
  public CompletableFuture<LeaseLoss> whenLost() {
    return lease.notifier().whenLost();
  }

  @Override
  public KeptLease share() {
    KeptLeaseHandle other =
        new KeptLeaseHandle(renewer, id(), lease.known(), revoke, executor, open);
    synchronized (open) {
      LeaseState state = status().state();
      if (state == LeaseState.CLOSED || state == LeaseState.LOST) {
        throw new IllegalStateException(
            "lease "
                + id()
                + " cannot be shared: it is "
                + state
                + "; get a new lease with keep(ttl)");
      }
      open.add(other.lease);
    }
    other.start();
    return other;
  }

  @Override
  public void release() {
    closeByUser(true);
  }

  @Override
  public void close() {
    Duration remaining = status().remaining();
    endOnOwnThread().await(renewer.revocationWait(), remaining);
  }

  @Override
  public void close(Duration timeout) {
    requireNonNull(timeout, "timeout");
    endOnOwnThread().await(timeout);
  }

  @Override
  public CompletableFuture<Void> closeAsync() {
    return end().whenOver(executor);
  }

  private PendingRevocation endOnOwnThread() {
    return renewer.tasks().scheduler().callOnOwnThread(this::end);
  }

  private PendingRevocation end() {
    return PendingRevocation.start(
        renewer.tasks().scheduler(),
        id(),
        () -> closeByUser(false) && lease.known().state() != LeaseState.LOST,
        revoke);
  }

  /**
   * Closes this handle, or all handles of the lease if {@code all} is true. Returns whether this
   * call has closed the last open handle.
   */
  private boolean closeByUser(boolean all) {
    List<RenewedLease> leaving;
    boolean isLast;
    synchronized (open) {
      if (!open.contains(lease)) {
        return false;
      }
      leaving = all ? List.copyOf(open) : List.of(lease);
      leaving.forEach(RenewedLease::release);
      leaving.forEach(open::remove);
      isLast = open.isEmpty();
    }
    renewer.tasks().execute(() -> leaving.forEach(RenewedLease::stopRenewals));
    return isLast;
  }

  @Override
  public String toString() {
    return "KeptLease[id=%s, ttl=%s, state=%s]"
        .formatted(id(), DurationText.of(ttl()), status().state());
  }
}
