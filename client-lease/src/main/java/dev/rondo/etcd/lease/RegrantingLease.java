package dev.rondo.etcd.lease;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.balancer.internal.runtime.Backoff;
import dev.rondo.etcd.balancer.internal.runtime.Listeners;
import dev.rondo.etcd.balancer.internal.runtime.SerialExecutor;
import dev.rondo.etcd.balancer.internal.runtime.TaskLoop;
import dev.rondo.etcd.lease.RegrantPhase.Kept;
import dev.rondo.etcd.lease.RegrantPhase.Lost;
import dev.rondo.etcd.lease.RegrantPhase.Over;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@link SelfHealingLease}. It wraps a {@link KeptLeaseHandle}, and when that lease is
 * lost, replaces it with a newly granted lease that has the same ID. {@link KeyBindings} then
 * restores the bound keys. The {@link RegrantPhase} changes only on this object's own task loop.
 */
final class RegrantingLease implements SelfHealingLease, LeaseRegistry.Keeper {
  private static final Logger log = LoggerFactory.getLogger(RegrantingLease.class);

  private final Calls calls;
  private final AsyncLeaseClient leases;
  private final Duration ttl; // as requested, which may be less than granted
  private final TaskLoop tasks;
  private final Executor callbacks;
  private final KeyBindings bindings;
  private final Listeners<LeaseStatus> stateListeners = new Listeners<>("lease events");
  private final Listeners<LeaseGrant> renewalListeners = new Listeners<>("lease events");
  private final AtomicBoolean isClosed = new AtomicBoolean(); // set before the phase changes

  // Written on the task loop, and read by any thread.
  private volatile RegrantPhase phase;
  private volatile long restorations;

  // Confined to the task loop.
  private final Backoff backoff;
  // False until there is a renewal listener, because each reported renewal wakes the executor.
  private boolean followsRenewals;

  /** Creates a handle that does nothing until {@link #start} is called. */
  RegrantingLease(
      Calls calls,
      Namespace namespace,
      AsyncLeaseClient leases,
      Duration ttl,
      KeptLeaseHandle first) {
    this.calls = calls;
    this.leases = leases;
    this.ttl = ttl;
    this.phase = new Kept(first);
    this.backoff = new Backoff(calls.scheduler());
    this.tasks = new TaskLoop(calls.scheduler(), this::end);
    this.callbacks = new SerialExecutor(calls.executor(), "the listener of a lease");
    this.bindings = new KeyBindings(calls.background(), namespace, tasks, callbacks, () -> phase);
  }

  private void runUnlessClosed(Runnable call) {
    if (!isClosed.get()) {
      call.run();
    }
  }

  void start() {
    LeaseRegistry.of(calls).add(this);
    follow(phase.lease());
    phase.lease().start();
  }

  private void follow(KeptLease kept) {
    kept.onStateChange(status -> tasks.execute(() -> changed(kept, status)));
    // Also listen for the loss, because onStateChange misses a loss that has already happened.
    kept.onLoss(loss -> tasks.execute(() -> changed(kept, kept.status())));
  }

  private void followRenewals(KeptLease kept) {
    followsRenewals = true;
    kept.onRenewal(grant -> tasks.execute(() -> renewed(kept, grant)));
  }

  private void renewed(KeptLease from, LeaseGrant grant) {
    if (from == phase.lease()) {
      renewalListeners.publish(grant);
    }
  }

  private void changed(KeptLease from, LeaseStatus status) {
    if (!(phase instanceof Kept kept) || from != kept.lease()) {
      return;
    }
    switch (status.state()) {
      case LOST -> {
        phase = new Lost(kept.lease(), null);
        bindings.lost();
        stateListeners.publish(status);
        regrant();
      }
      case CLOSED -> end();
      default -> stateListeners.publish(status);
    }
  }

  private void regrant() {
    var unused =
        leases
            .keepAgain(id(), ttl)
            .whenComplete(
                (granted, refusal) ->
                    tasks.execute(
                        granted == null
                            ? () -> notRegranted(refusal)
                            : () -> regranted((KeptLeaseHandle) granted)));
  }

  private void notRegranted(@Nullable Throwable refusal) {
    if (phase instanceof Over) {
      return;
    }
    log.debug("lease {} could not be granted again yet; retrying", id(), refusal);
    EtcdException failure = refusal instanceof EtcdException known ? known : phase.failure();
    phase = new Lost(phase.lease(), failure);
    calls.scheduler().afterOrAtClose(backoff.next(), () -> tasks.execute(this::backoffEnded));
  }

  /**
   * Retries the grant after a backoff. Also checks whether the connection has been closed, because
   * nothing else notifies a lost lease of that.
   */
  private void backoffEnded() {
    if (calls.scheduler().isClosed()) {
      end();
    } else if (phase instanceof Lost) {
      regrant();
    }
  }

  private void regranted(KeptLeaseHandle granted) {
    if (phase instanceof Over) {
      granted.release();
      return;
    }
    log.debug("lease {} was granted again", id());
    backoff.reset();
    phase = new Kept(granted);
    long before = restorations; // only one task writes at a time
    restorations = before + 1;
    follow(granted);
    if (followsRenewals) {
      followRenewals(granted);
    }
    stateListeners.publish(granted.status());
    bindings.restore();
  }

  @Override
  public LeaseId id() {
    return phase.lease().id();
  }

  @Override
  public Duration ttl() {
    return phase.lease().ttl();
  }

  @Override
  public LeaseStatus status() {
    RegrantPhase now = phase;
    LeaseStatus last = now.lease().status();
    if (isClosed.get()) {
      return new LeaseStatus(LeaseState.CLOSED, last.remaining(), last.reason());
    }
    return last.state() == LeaseState.LOST
        ? new LeaseStatus(LeaseState.LOST, Duration.ZERO, Optional.ofNullable(now.failure()))
        : last;
  }

  @Override
  public Optional<KeptLeaseStatus> kept() {
    LeaseStatus now = status();
    return now.state() == LeaseState.CLOSED
        ? Optional.empty()
        : Optional.of(new KeptLeaseStatus(id(), now.state(), ttl(), now.remaining()));
  }

  @Override
  public long restorations() {
    return restorations;
  }

  @Override
  public Subscription onStateChange(Consumer<LeaseStatus> listener) {
    return stateListeners.add(listener, callbacks);
  }

  @Override
  public Subscription onRenewal(Consumer<LeaseGrant> listener) {
    Subscription subscription =
        renewalListeners.addFromLatest(
            listener, call -> callbacks.execute(() -> runUnlessClosed(call)));
    tasks.execute(
        () -> {
          if (!followsRenewals) {
            followRenewals(phase.lease());
          }
        });
    return subscription;
  }

  @Override
  public Subscription onKeyStateChange(Consumer<BoundKey> listener) {
    return bindings.onChange(listener);
  }

  @Override
  public List<BoundKey> keys() {
    return bindings.keys();
  }

  @Override
  public void bind(Bytes key, Bytes value) {
    requireNonNull(key, "key");
    requireNonNull(value, "value");
    Blocking.await(startBind(key, value, Runnable::run));
  }

  @Override
  public CompletableFuture<Void> bindAsync(Bytes key, Bytes value) {
    requireNonNull(key, "key");
    requireNonNull(value, "value");
    return startBind(key, value, calls.executor());
  }

  private CompletableFuture<Void> startBind(Bytes key, Bytes value, Executor completion) {
    return calls.observe(
        BindingRpcs.OPERATION, steps -> bindings.bind(key, value, steps.parent(), completion));
  }

  @Override
  public void unbind(Bytes key) {
    requireNonNull(key, "key");
    Blocking.await(startUnbind(key, Runnable::run));
  }

  @Override
  public CompletableFuture<Void> unbindAsync(Bytes key) {
    requireNonNull(key, "key");
    return startUnbind(key, calls.executor());
  }

  private CompletableFuture<Void> startUnbind(Bytes key, Executor completion) {
    return calls.observe(
        BindingRpcs.UNBIND, steps -> bindings.unbind(key, steps.parent(), completion));
  }

  @Override
  public void release() {
    closeByUser();
  }

  @Override
  public void close() {
    Duration remaining = status().remaining(); // read first: the revocation can make it zero
    revocationOnOwnThread().await(leases.renewer().revocationWait(), remaining);
  }

  @Override
  public void close(Duration timeout) {
    requireNonNull(timeout, "timeout");
    revocationOnOwnThread().await(timeout);
  }

  @Override
  public CompletableFuture<Void> closeAsync() {
    return revocation().whenOver(calls.executor());
  }

  private PendingRevocation revocationOnOwnThread() {
    return calls.scheduler().callOnOwnThread(this::revocation);
  }

  private PendingRevocation revocation() {
    return PendingRevocation.start(
        calls.scheduler(), id(), this::closeByUser, () -> leases.revokeClosed(id(), ttl()));
  }

  /** Stops renewing the lease. Returns false if the handle was already closed. */
  private boolean closeByUser() {
    boolean isFirst = isClosed.compareAndSet(false, true);
    if (isFirst) {
      tasks.execute(
          () -> {
            phase.lease().release();
            end();
          });
    }
    return isFirst;
  }

  private void end() {
    isClosed.set(true);
    if (phase instanceof Over) {
      return;
    }
    phase = new Over(phase.lease());
    LeaseRegistry.of(calls).remove(this);
    bindings.close();
    stateListeners.publish(status());
  }

  @Override
  public String toString() {
    return "SelfHealingLease[id=%s, ttl=%s, state=%s, restorations=%s]"
        .formatted(id(), DurationText.of(ttl()), status().state(), restorations);
  }
}
