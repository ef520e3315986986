package dev.rondo.etcd.coordination.registry.sync;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.runtime.Backoff;
import dev.rondo.etcd.balancer.internal.runtime.LatestValue;
import dev.rondo.etcd.balancer.internal.runtime.TaskLoop;
import dev.rondo.etcd.coordination.registry.RegistrationStatus;
import dev.rondo.etcd.coordination.registry.RegistrationStatus.State;
import dev.rondo.etcd.coordination.registry.ServiceRegistration;
import dev.rondo.etcd.lease.AsyncLeaseClient;
import dev.rondo.etcd.lease.BoundKey;
import dev.rondo.etcd.lease.LeaseState;
import dev.rondo.etcd.lease.LeaseStatus;
import dev.rondo.etcd.lease.SelfHealingLease;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@link ServiceRegistration} with one self-healing lease per registration. Once the key
 * has been put, the lease restores it whenever it disappears. This class retries the operations
 * that the lease does not retry by itself: the first grant, the put of a new value, and the
 * revocation.
 */
public final class LeasedRegistration<T> implements ServiceRegistration<T> {
  private static final Logger log = LoggerFactory.getLogger(LeasedRegistration.class);
  private static final String OPERATION = "service registration";

  /**
   * The state that the application has asked for.
   *
   * @param number counts the updates, so that going back to an earlier value is still a new goal
   * @param value the value to register, or null if the instance should leave
   */
  private record Goal(long number, @Nullable Bytes value) {
    static final Goal LEAVE = new Goal(-1, null);

    Goal next(Bytes other) {
      if (value == null) {
        throw new IllegalStateException("the instance is leaving or has left; register it again");
      }
      return other.equals(value) ? this : new Goal(number + 1, other);
    }
  }

  private final RegistryContext<T> context;
  private final Bytes key;
  private final Duration ttl;
  private final TaskLoop tasks;
  private final AsyncLeaseClient leases;
  private final AtomicReference<Goal> goal;
  private final LatestValue<RegistrationStatus> statuses = new LatestValue<>();

  /**
   * Wakes up the threads in {@link #awaitRegistered} after every event. Waking them only when the
   * published status changes would not be enough, because a thread may have seen a status that was
   * too brief to be published.
   */
  private final LatestValue<Object> events = new LatestValue<>();

  private final CompletableFuture<Void> left = new CompletableFuture<>(); // on LEFT or CLOSED

  // Written in the task loop, and read by any thread.
  private final LastFailure failure = new LastFailure(OPERATION);
  private volatile @Nullable SelfHealingLease lease;
  private volatile @Nullable Goal reached;

  // Confined to the task loop.
  private final Backoff backoff;
  private @Nullable CompletableFuture<?> attempt; // in flight, or failed and waiting for its retry

  /** Creates a registration that does nothing until {@link #start}. */
  public LeasedRegistration(
      RegistryContext<T> context, InstanceKey instance, T value, Duration ttl) {
    this.context = context;
    this.key = instance.below(context.root());
    this.ttl = ttl;
    this.tasks = TaskLoop.onPool(context.scheduler());
    this.leases = context.leases().async().with(context.settingsFor(tasks));
    this.backoff = context.newBackoff();
    this.goal = new AtomicReference<>(new Goal(0, encode(value)));
  }

  private Bytes encode(T value) {
    Objects.requireNonNull(value, "value");
    return Objects.requireNonNull(context.codec().encode(value), "the codec returned null");
  }

  /** Starts to register the instance. */
  public void start() {
    tasks.execute(this::converge);
  }

  @Override
  public void update(T value) {
    Bytes encoded = encode(value);
    goal.updateAndGet(last -> last.next(encoded));
    tasks.execute(this::converge);
  }

  @Override
  public void leave() {
    var unused = context.scheduler().closeWait().track(left);
    if (!goal.getAndSet(Goal.LEAVE).equals(Goal.LEAVE)) {
      tasks.execute(this::startLeaving);
    }
  }

  /**
   * Starts to remove the instance without waiting for an attempt in flight. That is safe, because a
   * put that arrives after the lease's revocation fails.
   */
  private void startLeaving() {
    attempt = null;
    failure.clear();
    backoff.reset();
    converge();
  }

  /** Takes the next step towards the goal. */
  private void converge() {
    Goal wanted = Objects.requireNonNull(goal.get());
    if (attempt == null && !wanted.equals(reached) && !context.scheduler().isClosed()) {
      Bytes value = wanted.value();
      SelfHealingLease held = lease;
      if (value == null) {
        follow(
            held == null ? CompletableFuture.completedFuture(null) : deregister(held),
            () -> reached = wanted);
      } else if (held == null) {
        grant();
      } else {
        follow(held.bindAsync(key, value), () -> reached = wanted);
      }
    }
    publish();
  }

  private void grant() {
    CompletableFuture<SelfHealingLease> granted = leases.selfHealing(ttl);
    follow(granted.thenAcceptAsync(this::adopt, tasks), () -> {});
  }

  private void adopt(SelfHealingLease granted) {
    if (Goal.LEAVE.equals(goal.get())) {
      var unused = granted.closeAsync(); // no key yet, so no need to retry if this fails
      return;
    }
    lease = granted;
    granted.onStateChange(changed -> tasks.execute(this::publish));
    granted.onKeyStateChange(changed -> tasks.execute(() -> keyChanged(changed)));
  }

  private void keyChanged(BoundKey changed) {
    if (changed.state() == BoundKey.State.TAKEN) {
      log.warn(
          "this instance's registry entry {} was overwritten by another instance with the same id,"
              + " or by a manual edit. This instance registers again once that key is deleted;"
              + " give each instance its own id",
          KeyRange.key(key));
    }
    publish();
  }

  private CompletableFuture<?> deregister(SelfHealingLease held) {
    held.release();
    return new Deregistration(context.kv().async().with(context.settingsFor(tasks)), leases, key)
        .attempt(held.id());
  }

  private void follow(CompletableFuture<?> call, Runnable onSuccess) {
    attempt = call;
    var unused =
        call.whenComplete((result, thrown) -> tasks.execute(() -> ended(call, thrown, onSuccess)));
  }

  private void ended(CompletableFuture<?> call, @Nullable Throwable thrown, Runnable onSuccess) {
    if (attempt != call) {
      return;
    }
    if (thrown == null) {
      failure.clear();
      backoff.reset();
      onSuccess.run();
      continueAfter(call);
    } else {
      failure.set(thrown);
      publish();
      context
          .scheduler()
          .afterOrAtClose(backoff.next(), () -> tasks.execute(() -> continueAfter(call)));
    }
  }

  private void continueAfter(CompletableFuture<?> call) {
    if (attempt == call) {
      attempt = null;
      converge();
    }
  }

  private void publish() {
    statuses.set(status());
    events.set(new Object());
    if (isIn(State.LEFT, State.CLOSED)) {
      left.complete(null);
    }
  }

  @Override
  public RegistrationStatus status() {
    Goal wanted = Objects.requireNonNull(goal.get());
    SelfHealingLease held = lease;
    if (Goal.LEAVE.equals(reached)) {
      return new RegistrationStatus(State.LEFT, Optional.empty());
    }
    if (context.scheduler().isClosed()) {
      return new RegistrationStatus(State.CLOSED, Optional.empty());
    }
    if (held == null || !wanted.equals(reached)) {
      return new RegistrationStatus(
          wanted.equals(Goal.LEAVE) ? State.LEAVING : State.PENDING, failure.get());
    }
    return statusOf(held);
  }

  private RegistrationStatus statusOf(SelfHealingLease held) {
    List<BoundKey> keys = held.keys(); // read first: once closed, the lease may have no keys
    LeaseStatus now = held.status();
    if (now.state() == LeaseState.CLOSED) {
      // Either the instance has just started to leave, or the connection is being closed.
      return new RegistrationStatus(
          Goal.LEAVE.equals(goal.get()) ? State.LEAVING : State.CLOSED, Optional.empty());
    }
    if (now.remaining().isZero()) {
      return new RegistrationStatus(State.PENDING, now.reason());
    }
    BoundKey bound = keys.get(0);
    State state =
        switch (bound.state()) {
          case PENDING -> State.PENDING;
          case BOUND -> State.REGISTERED;
          case TAKEN -> State.TAKEN;
        };
    return new RegistrationStatus(state, bound.failure());
  }

  @Override
  public Subscription onStatusChange(Consumer<RegistrationStatus> listener) {
    return statuses.subscribe(listener, context.kv().executor());
  }

  @Override
  public void awaitRegistered(Duration timeout) {
    if (!context.await(events, () -> !isIn(State.PENDING, State.TAKEN), timeout)) {
      String reason = isIn(State.TAKEN) ? ": another instance has the same id" : "";
      throw context.waitFailed(
          OPERATION,
          WriteOutcome.UNKNOWN,
          "not registered within " + DurationText.of(timeout) + reason,
          status().failure(),
          reason.isEmpty() ? RegistryContext.TIMEOUT_ADVICE : "Give each instance its own id");
    }
    if (isIn(State.LEAVING, State.LEFT, State.CLOSED)) {
      throw EtcdException.of(
          Code.CLOSED,
          WriteOutcome.UNKNOWN,
          OPERATION,
          "the instance is leaving or has left, or the connection was closed, so the client no"
              + " longer keeps the instance listed; register it again on an open client",
          null);
    }
  }

  @Override
  public void close() {
    leave();
    context.scheduler().closeWait().await(left, context.kv().settings().timeout());
    RegistrationStatus status = status();
    if (status.state() != State.LEFT) {
      log.warn(
          "an instance may still be listed until its lease expires, because etcd had not confirmed"
              + " its removal when close() returned: {}, {}. If the client was closed first, change"
              + " the application to close its registrations before the client; if etcd was"
              + " unreachable, no action is needed",
          KeyRange.key(key),
          status);
    }
  }

  private boolean isIn(State... states) {
    return List.of(states).contains(status().state());
  }

  @Override
  public String toString() {
    return "ServiceRegistration[" + status().state() + "]";
  }
}
