package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.balancer.internal.TaskFuture;
import dev.rondo.etcd.balancer.internal.time.Backoff;
import dev.rondo.etcd.balancer.internal.time.SerialExecutor;
import dev.rondo.etcd.balancer.internal.time.TaskLoop;
import dev.rondo.etcd.balancer.internal.time.Timer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A sequence of kept leases with the same id, and the keys that are bound to them. Its state
 * changes in its own tasks only, which run one at a time.
 */
final class RegrantingLease implements SelfHealingLease {
  private static final Logger log = LoggerFactory.getLogger(RegrantingLease.class);

  private final Calls calls;
  private final Namespace namespace;
  private final AsyncLeaseClient leases;
  private final Duration ttl; // as requested
  private final TaskLoop tasks;
  private final LeaseListeners<LeaseStatus> stateListeners;
  private final LeaseListeners<BoundKey> keyListeners;
  private final LeaseListeners<LeaseGrant> renewalListeners;
  private final AtomicBoolean isClosed = new AtomicBoolean(); // by the user, or the connection

  // Written by tasks, read by all.
  private volatile KeptLease lease; // the current one
  private volatile @Nullable EtcdException failure; // of the last attempt to grant the lease again
  private volatile long restorations;
  private volatile List<BoundKey> keys = List.of();

  // Used by tasks only.
  private final Map<Bytes, KeyBinding> bindings = new LinkedHashMap<>();
  private final Backoff backoff;
  private boolean followsRenewals; // only once there is a listener, because it wakes the executor
  private @Nullable LeaseGrant lastRenewal; // that was delivered
  private boolean isLost;
  private boolean isOver;
  private @Nullable Timer retry;

  /** Creates a handle that does nothing until {@link #start}. */
  RegrantingLease(
      Calls calls, Namespace namespace, AsyncLeaseClient leases, Duration ttl, RenewedLease first) {
    this.calls = calls;
    this.namespace = namespace;
    this.leases = leases;
    this.ttl = ttl;
    this.lease = first;
    this.backoff = new Backoff(calls.scheduler());
    this.tasks = new TaskLoop(calls.scheduler(), this::end);
    Executor callbacks = new SerialExecutor(calls.executor(), "the listener of a lease");
    this.stateListeners = new LeaseListeners<>(tasks, callbacks);
    this.keyListeners = new LeaseListeners<>(tasks, callbacks);
    this.renewalListeners =
        new LeaseListeners<>(tasks, call -> callbacks.execute(() -> runUnlessClosed(call)));
  }

  void start() {
    follow(lease);
    ((RenewedLease) lease).start();
  }

  private void follow(KeptLease kept) {
    kept.onStateChange(status -> tasks.execute(() -> changed(kept, status)));
  }

  private void followRenewals(KeptLease kept) {
    followsRenewals = true;
    kept.onRenewal(grant -> tasks.execute(() -> renewed(kept, grant)));
  }

  private void renewed(KeptLease from, LeaseGrant grant) {
    if (from == lease) {
      lastRenewal = grant;
      renewalListeners.deliver(grant);
    }
  }

  TaskLoop tasks() {
    return tasks;
  }

  private void runUnlessClosed(Runnable call) {
    if (!isClosed.get()) {
      call.run();
    }
  }

  private void changed(KeptLease from, LeaseStatus status) {
    if (from != lease || isOver) {
      return;
    }
    switch (status.state()) {
      case LOST -> {
        isLost = true;
        bindings.values().forEach(KeyBinding::lost);
        stateListeners.deliver(status);
        regrant();
      }
      case CLOSED -> end();
      default -> stateListeners.deliver(status);
    }
  }

  private void regrant() {
    var unused =
        leases
            .keepAgain(id(), ttl)
            .whenComplete((granted, refusal) -> tasks.execute(() -> regranted(granted, refusal)));
  }

  private void regranted(@Nullable KeptLease granted, @Nullable Throwable refusal) {
    if (isOver) {
      if (granted != null) {
        granted.release();
      }
      return;
    }
    if (granted == null) {
      failure = refusal instanceof EtcdException known ? known : failure;
      log.debug("lease {} could not be granted again yet", id(), refusal);
      retry = tasks.after(backoff.next(), this::regrant);
      return;
    }
    log.debug("lease {} was granted again", id());
    backoff.reset();
    failure = null;
    isLost = false;
    lease = granted;
    long before = restorations; // only one task writes at a time
    restorations = before + 1;
    follow(granted);
    if (followsRenewals) {
      followRenewals(granted);
    }
    stateListeners.deliver(granted.status());
    bindings.values().forEach(KeyBinding::restore);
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
    LeaseStatus last = lease.status();
    if (isClosed.get()) {
      return new LeaseStatus(LeaseState.CLOSED, last.remaining(), last.reason());
    }
    return last.state() == LeaseState.LOST
        ? new LeaseStatus(LeaseState.LOST, Duration.ZERO, Optional.ofNullable(failure))
        : last;
  }

  @Override
  public long restorations() {
    return restorations;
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
    Subscription subscription =
        renewalListeners.add(listener, () -> Optional.ofNullable(lastRenewal));
    tasks.execute(
        () -> {
          if (!followsRenewals) {
            followRenewals(lease);
          }
        });
    return subscription;
  }

  @Override
  public Subscription onKeyStateChange(Consumer<BoundKey> listener) {
    return keyListeners.add(listener);
  }

  @SuppressWarnings("deprecation")
  @Override
  public void onKeyChange(Consumer<BoundKey> listener) {
    onKeyStateChange(listener);
  }

  @Override
  public List<BoundKey> keys() {
    return keys;
  }

  @Override
  public void bind(Bytes key, Bytes value) {
    Blocking.await(bind(key, value, Runnable::run));
  }

  @Override
  public CompletableFuture<Void> bindAsync(Bytes key, Bytes value) {
    return bind(key, value, calls.executor());
  }

  private CompletableFuture<Void> bind(Bytes key, Bytes value, Executor completion) {
    if (key.isEmpty()) {
      throw new IllegalArgumentException("a key must have at least one byte, was empty");
    }
    TaskFuture<Void> bindingFuture =
        new TaskFuture<>(BindingRpcs.OPERATION, WriteOutcome.UNKNOWN, completion);
    bindingFuture.onAbandoned(() -> tasks.execute(() -> abandoned(key, bindingFuture)));
    tasks.execute(
        () -> {
          if (isOver) {
            bindingFuture.end(null, BindingRpcs.closed());
          } else {
            bindings.computeIfAbsent(key, this::binding).bind(value, bindingFuture);
          }
        });
    return bindingFuture;
  }

  private void abandoned(Bytes key, TaskFuture<Void> bind) {
    KeyBinding binding = bindings.get(key);
    if (binding != null) {
      binding.abandoned(bind);
    }
  }

  private KeyBinding binding(Bytes key) {
    return new KeyBinding(this, calls.background(), key, namespace.addPrefix(key));
  }

  @Override
  public void unbind(Bytes key) {
    Blocking.await(unbind(key, Runnable::run));
  }

  @Override
  public CompletableFuture<Void> unbindAsync(Bytes key) {
    return unbind(key, calls.executor());
  }

  private CompletableFuture<Void> unbind(Bytes key, Executor completion) {
    TaskFuture<Void> bindingFuture =
        new TaskFuture<>(BindingRpcs.OPERATION, WriteOutcome.UNKNOWN, completion);
    tasks.execute(
        () -> {
          KeyBinding binding = bindings.get(key);
          if (binding == null || !binding.isBound()) {
            bindingFuture.end(null, null);
          } else {
            binding.unbind(bindingFuture);
          }
        });
    return bindingFuture;
  }

  /** Removes a key that is no longer bound and has no request in flight. */
  void forget(KeyBinding binding) {
    bindings.remove(binding.toBoundKey().key(), binding);
  }

  void changed(KeyBinding binding) {
    updateKeys();
    keyListeners.deliver(binding.toBoundKey());
  }

  void updateKeys() {
    keys =
        bindings.values().stream().filter(KeyBinding::isBound).map(KeyBinding::toBoundKey).toList();
  }

  boolean isLost() {
    return isLost;
  }

  /** A server does not know the lease: renews it now, which confirms whether it is lost. */
  void notFound() {
    ((RenewedLease) lease).renewNow();
  }

  @Override
  public void release() {
    closeByUser();
  }

  @Override
  public void close() {
    revocation().limitedBy(leases.renewer().revocationWait()).await(ttl());
  }

  @Override
  public void close(Duration timeout) {
    revocation().await(timeout);
  }

  @Override
  public CompletableFuture<Void> closeAsync() {
    return revocation().whenOver(calls.executor());
  }

  private PendingRevocation revocation() {
    return closeByUser()
        ? new PendingRevocation(calls.scheduler(), id(), leases.revokeClosed(id(), ttl()))
        : PendingRevocation.none(calls.scheduler(), id());
  }

  /** Stops renewing the lease. Returns whether it was renewed before. */
  private boolean closeByUser() {
    boolean isFirst = isClosed.compareAndSet(false, true);
    if (isFirst) {
      tasks.execute(
          () -> {
            lease.release();
            end();
          });
    }
    return isFirst;
  }

  private void end() {
    isClosed.set(true);
    if (isOver) {
      return;
    }
    isOver = true;
    Timer.stop(retry);
    bindings.values().forEach(binding -> binding.close(BindingRpcs.closed()));
    stateListeners.deliver(status());
  }
}
