package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.balancer.internal.time.SerialExecutor;
import dev.rondo.etcd.balancer.internal.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A lease that the {@link LeaseRenewer} renews. Its state changes in the renewer's tasks only. */
final class RenewedLease implements KeptLease {
  private static final Logger log = LoggerFactory.getLogger(RenewedLease.class);

  private final LeaseRenewer renewer;
  private final LeaseId id;
  private final Supplier<CompletableFuture<?>> revoke;
  private final Set<RenewedLease> open; // handles on this lease; shared by them, guarded by itself
  private final Executor executor; // calls the listeners

  /** Completes when a server has confirmed that the lease exists, and fails if it does not. */
  private final CompletableFuture<Void> confirmation;

  private final CompletableFuture<LeaseLoss> loss = new CompletableFuture<>();
  private final LeaseListeners<LeaseStatus> stateListeners;
  private final LeaseListeners<LeaseLoss> lossListeners;
  private final LeaseListeners<LeaseGrant> renewalListeners;
  private volatile boolean isClosed; // by the user
  private volatile RenewalState renewalState; // written by the renewer's tasks

  // Used by the renewer's tasks only.
  private final List<ExpiryListener> expiryListeners = new ArrayList<>(); // not called yet
  private final SerialExecutor callbacks;
  private final RenewalTimer renewal;
  private @Nullable LeaseLoss reportedLoss;
  private @Nullable Timer nextCheck; // of the remaining time

  /**
   * Creates a handle that does nothing until {@link #start}.
   *
   * @param start when the lease was granted or renewed, or a little earlier
   * @param revoke what closing the last handle does
   * @param executor calls the listeners
   */
  RenewedLease(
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
        new HashSet<>(),
        executor,
        CompletableFuture.completedFuture(null));
    open.add(this);
  }

  /**
   * Creates a handle for a lease that somebody else has granted, and that may not exist. To be used
   * by others only after its {@link #confirmation}.
   */
  static RenewedLease existing(LeaseRenewer renewer, LeaseId id, Executor executor) {
    RenewedLease lease =
        new RenewedLease(
            renewer,
            id,
            RenewalState.unconfirmed(renewer.now()),
            () -> CompletableFuture.completedFuture(null), // its owner revokes it
            new HashSet<>(),
            executor,
            new CompletableFuture<>());
    lease.open.add(lease);
    return lease;
  }

  private RenewedLease(
      LeaseRenewer renewer,
      LeaseId id,
      RenewalState renewalState,
      Supplier<CompletableFuture<?>> revoke,
      Set<RenewedLease> open,
      Executor executor,
      CompletableFuture<Void> confirmation) {
    this.renewer = renewer;
    this.id = id;
    this.renewalState = renewalState;
    this.revoke = revoke;
    this.open = open;
    this.executor = executor;
    this.confirmation = confirmation;
    this.callbacks = new SerialExecutor(executor, "the listener of a lease");
    Executor whileOpen = call -> callbacks.execute(unlessClosed(call));
    this.stateListeners = new LeaseListeners<>(renewer.tasks(), callbacks);
    this.lossListeners = new LeaseListeners<>(renewer.tasks(), whileOpen);
    this.renewalListeners = new LeaseListeners<>(renewer.tasks(), whileOpen);
    this.renewal = new RenewalTimer(renewer, this);
  }

  void start() {
    renewer.tasks().execute(this::join);
  }

  private void join() {
    if (!isClosed) {
      renewer.add(this);
    }
  }

  /** Returns a future that completes when a server has confirmed that the lease exists. */
  CompletableFuture<Void> confirmation() {
    return confirmation;
  }

  @Override
  public LeaseId id() {
    return id;
  }

  @Override
  public Duration ttl() {
    return renewalState.ttl();
  }

  @Override
  public LeaseStatus status() {
    return statusAt(renewer.now());
  }

  private LeaseStatus statusAt(long time) {
    RenewalState known = renewalState;
    boolean isOver = known.state() != LeaseState.LOST && (isClosed || renewer.isClosed());
    return new LeaseStatus(
        isOver ? LeaseState.CLOSED : known.stateAt(time),
        known.remaining(time),
        Optional.ofNullable(known.reason()));
  }

  @Override
  public Subscription onStateChange(Consumer<LeaseStatus> listener) {
    return stateListeners.add(listener);
  }

  @SuppressWarnings("deprecation")
  @Override
  public void onChange(Consumer<LeaseStatus> listener) {
    onStateChange(listener);
  }

  @Override
  public Subscription onRenewal(Consumer<LeaseGrant> listener) {
    return renewalListeners.add(listener, () -> Optional.ofNullable(renewalState.grant()));
  }

  @Override
  public Subscription onNearExpiry(Duration before, Runnable listener) {
    Duration most = ttl().dividedBy(3);
    if (before.isNegative() || before.compareTo(most) > 0) {
      throw new IllegalArgumentException(
          "before must be between PT0S and a third of the time to live, "
              + most
              + ", for the lease is renewed until then; was "
              + before);
    }
    ExpiryListener expiring = new ExpiryListener(before.toNanos(), listener);
    renewer.tasks().execute(expiring::register);
    return expiring;
  }

  @SuppressWarnings("deprecation")
  @Override
  public void onExpiring(Duration before, Runnable listener) {
    onNearExpiry(before, listener);
  }

  /** Suppresses notifications after the handle was closed, even of earlier events. */
  private Runnable unlessClosed(Runnable listener) {
    return () -> {
      if (!isClosed) {
        listener.run();
      }
    };
  }

  @Override
  public Subscription onLoss(Consumer<LeaseLoss> listener) {
    return lossListeners.add(listener, () -> Optional.ofNullable(reportedLoss));
  }

  @SuppressWarnings("deprecation")
  @Override
  public void onLost(Consumer<LeaseLoss> listener) {
    onLoss(listener);
  }

  @Override
  public CompletableFuture<LeaseLoss> whenLost() {
    return loss.copy();
  }

  @Override
  public KeptLease share() {
    RenewedLease other =
        new RenewedLease(renewer, id, renewalState, revoke, open, executor, confirmation);
    synchronized (open) {
      LeaseState state = status().state();
      if (state == LeaseState.CLOSED || state == LeaseState.LOST) {
        throw new IllegalStateException("lease " + id + " cannot be shared: it is " + state);
      }
      open.add(other);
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
    end().limitedBy(renewer.revocationWait()).await(ttl());
  }

  @Override
  public void close(Duration timeout) {
    end().await(timeout);
  }

  @Override
  public CompletableFuture<Void> closeAsync() {
    return end().whenOver(executor);
  }

  private PendingRevocation end() {
    return closeByUser(false) && renewalState.state() != LeaseState.LOST
        ? new PendingRevocation(renewer.tasks().scheduler(), id, revoke.get())
        : PendingRevocation.none(renewer.tasks().scheduler(), id);
  }

  /** Closes this handle, or all on the lease. Returns whether none is open any more. */
  private boolean closeByUser(boolean all) {
    List<RenewedLease> leaving;
    boolean isLast;
    synchronized (open) {
      if (isClosed) {
        return false;
      }
      leaving = all ? List.copyOf(open) : List.of(this);
      leaving.forEach(handle -> handle.isClosed = true);
      leaving.forEach(open::remove);
      isLast = open.isEmpty();
    }
    renewer.tasks().execute(() -> leaving.forEach(RenewedLease::leave));
    return isLast;
  }

  private void leave() {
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

  /** Renews the lease now if no renewal is due yet. */
  void renewNow() {
    renewer.tasks().execute(this::renewUnlessDue);
  }

  private void renewUnlessDue() {
    if (!renewal.isDue() && !renewalState.isOver()) {
      renewal.renew();
    }
  }

  /** Returns whether it is known if the lease exists. */
  boolean isConfirmed() {
    return confirmation.isDone();
  }

  /** Returns whether no server has confirmed that the lease has time left. */
  boolean mayHaveExpired() {
    return !isConfirmed() || renewalState.remaining(renewer.now()).isZero();
  }

  /** Starts or restarts the response timeout. */
  void awaitResponse() {
    renewal.awaitResponse();
  }

  /** Returns when the wait for a response began. */
  long waitingSince() {
    return renewal.waitingSince();
  }

  /** Returns how long a response may take before the stream counts as unresponsive. */
  Duration responseTimeout() {
    return renewalState.responseTimeout(renewer.now());
  }

  /** Returns whether a response is older than the last one that counted. */
  private boolean isOutdated(long sentAt) {
    return isConfirmed() && sentAt - renewalState.confirmedAt() < 0;
  }

  /**
   * The lease was renewed by the request that was sent at {@code sentAt}. A response that was late
   * changes nothing if a later renewal was confirmed before.
   */
  void renewed(LeaseGrant grant, long sentAt, String endpoint) {
    if (isOutdated(sentAt)) {
      return;
    }
    renewalState = renewalState.renewed(sentAt, grant);
    renewal.answered(endpoint, sentAt);
    confirmation.complete(null);
    schedule();
    renewalListeners.deliver(grant);
  }

  /**
   * The server at {@code endpoint} has reported that there is no such lease.
   *
   * @return false if that was before the lease was granted again under the same id
   */
  boolean lost(String endpoint, long sentAt) {
    if (isOutdated(sentAt)) {
      return false;
    }
    LeaseLoss.Reason reason =
        renewalState.remaining(renewer.now()).isZero()
            ? LeaseLoss.Reason.EXPIRED
            : LeaseLoss.Reason.REVOKED;
    log.debug("{} reports that lease {} no longer exists: {}", endpoint, id, reason);
    confirmation.completeExceptionally(AsyncLeaseClient.notFound());
    setState(LeaseState.LOST, renewer.now());
    renewal.stop();
    checkTime();
    LeaseLoss found = new LeaseLoss(id, reason);
    reportedLoss = found;
    callbacks.execute(() -> loss.complete(found));
    lossListeners.deliver(found);
    return true;
  }

  /** An attempt to renew the lease has failed. The renewer retries. */
  void unconfirmed(EtcdException reason) {
    EtcdException last = renewalState.reason();
    boolean isNews = last == null || last.code() != reason.code();
    if (isNews && isConfirmed() && reason.code() == Code.PERMISSION_DENIED) {
      log.warn("lease {} will expire: {}", id, reason.getMessage());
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
    if (!renewalState.isOver()) {
      confirmation.completeExceptionally(BindingRpcs.closed());
      setState(LeaseState.CLOSED, renewer.now());
      renewal.stop();
      Timer.stop(nextCheck);
      callbacks.execute(() -> loss.cancel(false));
    }
  }

  /**
   * Updates the state and calls expiry listeners, both by the remaining time, and schedules the
   * next check.
   */
  private void checkTime() {
    Timer.stop(nextCheck);
    RenewalState now = renewalState;
    if (now.state() == LeaseState.CLOSED) {
      return;
    }
    long time = renewer.now();
    long left = now.remaining(time).toNanos();
    long atRisk = now.atRisk();
    setState(now.stateAt(time), time);
    long next = left > atRisk ? atRisk : 0;
    for (ExpiryListener expiring : List.copyOf(expiryListeners)) {
      if (expiring.beforeNanos < left) {
        next = Math.max(next, expiring.beforeNanos);
      } else {
        expiryListeners.remove(expiring);
        // Not the application's executor, which may be busy.
        new SerialExecutor(renewer.background(), "the listener of a lease").execute(expiring::call);
      }
    }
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
    stateListeners.deliver(statusAt(time));
  }

  /** A listener to call when no more than {@code beforeNanos} are left. */
  private final class ExpiryListener implements Subscription {
    private final long beforeNanos;
    private final Runnable listener;
    private volatile boolean isRemoved;

    ExpiryListener(long beforeNanos, Runnable listener) {
      this.beforeNanos = beforeNanos;
      this.listener = listener;
    }

    void register() {
      expiryListeners.add(this);
      checkTime();
    }

    void call() {
      if (!isRemoved && !isClosed) {
        listener.run();
      }
    }

    @Override
    public void close() {
      isRemoved = true;
      renewer.tasks().execute(() -> expiryListeners.remove(this));
    }
  }
}
