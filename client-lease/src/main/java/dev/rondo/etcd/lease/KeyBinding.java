package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.api.internal.units.DurationText;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.observed.ObservedCall;
import dev.rondo.etcd.balancer.internal.time.Backoff;
import dev.rondo.etcd.balancer.internal.time.TaskLoop;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.lease.BindingPhase.Bind;
import dev.rondo.etcd.lease.BindingPhase.Binding;
import dev.rondo.etcd.lease.BindingPhase.Bound;
import dev.rondo.etcd.lease.BindingPhase.Unbinding;
import dev.rondo.etcd.lease.BindingPhase.Unbound;
import dev.rondo.etcd.lease.BindingPhase.Wanted;
import dev.rondo.etcd.lease.BindingRpcs.StoredKey;
import dev.rondo.etcd.lease.watch.BoundKeyWatcher;
import dev.rondo.etcd.lease.watch.ReplacedValues;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A key that is bound to a {@link RegrantingLease}. Its {@link BindingPhase} says what the
 * application wants, and requests make the store follow. It sends one request at a time, so that
 * none overtakes another. Used by the lease's tasks only, except as a listener.
 */
final class KeyBinding implements BoundKeyWatcher.KeyListener {
  /** Has all keys of the lease. */
  interface Owner {
    RegrantPhase leasePhase();

    /** Publishes the new state of a bound key. */
    void changed(BoundKey key);

    /** Publishes that a key is no longer bound. */
    void unbound(Bytes key);

    /** Removes a key that is no longer bound and has no request in flight. */
    void forget(KeyBinding binding);
  }

  private enum Request {
    /** Puts the key for the user, whatever its value is. */
    PUT,
    /** Puts the key again, unless another client has written it. */
    RESTORE,
    /** Reads the key, which somebody else may have changed. */
    CHECK,
    DELETE
  }

  private final Owner owner;
  private final TaskLoop tasks;
  private final BoundKeyWatcher watcher;
  private final Bytes fullKey; // with the prefix of the namespace
  private final Backoff backoff;
  private final ReplacedValues replaced = new ReplacedValues();

  private BindingPhase phase = new Unbound();

  // What is known of the key in the store.
  private BoundKey status;
  private long revision; // the last known mod revision
  private boolean isInDoubt; // the key may have changed since the last request was sent

  // The requests.
  private Calls calls;
  private @Nullable Request inFlight;
  private @Nullable Request next; // sent when the lease is kept and nothing is in flight
  private @Nullable Timer retry;

  KeyBinding(Owner owner, Calls calls, TaskLoop tasks, Bytes key, Bytes fullKey) {
    this.owner = owner;
    this.calls = calls;
    this.tasks = tasks;
    this.watcher = BoundKeyWatcher.of(calls);
    this.fullKey = fullKey;
    this.backoff = new Backoff(calls.scheduler());
    this.status = new BoundKey(key, BoundKey.State.PENDING, Optional.empty());
  }

  boolean isBound() {
    return phase instanceof Wanted;
  }

  BoundKey toBoundKey() {
    return status;
  }

  private boolean isLeaseKept() {
    return owner.leasePhase() instanceof RegrantPhase.Kept;
  }

  /** Enters a phase. Returns the previous one, whose wait is still to be ended. */
  private BindingPhase moveTo(BindingPhase other) {
    BindingPhase left = phase;
    phase = other;
    if (left instanceof Wanted before
        && !(other instanceof Wanted now && now.value().equals(before.value()))) {
      replaced.add(before.value());
    }
    if (other.isWatched() && !left.isWatched()) {
      watcher.add(fullKey, this);
    } else if (left.isWatched() && !other.isWatched()) {
      watcher.remove(fullKey, this);
    }
    if (!isBound()) {
      next = null;
      Timer.stop(retry);
    }
    return left;
  }

  /** Makes the next requests steps of {@code call}, for as long as that lasts. */
  void reportTo(ObservedCall call) {
    calls = calls.stepsOf(call);
  }

  void bind(Bytes value, OperationFuture<Void> caller) {
    Bytes before = phase instanceof Wanted wanted ? wanted.confirmedValue() : null;
    Binding binding = new Binding(value, new Bind(caller, before));
    moveTo(binding).endWait(cancelled("superseded by a later bind of the same key"));
    backoff.reset();
    setState(BoundKey.State.PENDING, null);
    request(Request.PUT);
    caller.startDeadline(tasks, calls.settings().timeout(), () -> timedOut(binding));
  }

  void unbind(@Nullable OperationFuture<Void> caller) {
    BindingPhase left = moveTo(caller == null ? new Unbound() : new Unbinding(caller));
    owner.unbound(status.key()); // first, because the caller may list the keys at once
    left.endWait(cancelled("the key was unbound before its put was confirmed"));
    if (isLeaseKept()) {
      request(Request.DELETE);
    } else {
      unbindWithoutRequest(null); // the server has deleted the key
    }
  }

  private static EtcdException cancelled(String reason) {
    return BindingRpcs.failure(Code.CANCELLED, reason, null);
  }

  private void unbindWithoutRequest(@Nullable EtcdException failure) {
    BindingPhase left = moveTo(new Unbound());
    owner.unbound(status.key());
    left.endWait(failure);
    if (inFlight == null) {
      owner.forget(this);
    }
  }

  /** The caller has ended the future of a bind, whose put may have been applied. */
  void abandoned(OperationFuture<Void> caller) {
    if (!(phase instanceof Wanted wanted) || wanted.bind().caller() != caller) {
      return;
    }
    Bytes before = wanted.bind().valueBefore();
    if (caller.isCancelled() || before == null) {
      unbind(null);
    } else {
      goBack(before, wanted.bind(), null);
    }
  }

  private void timedOut(Binding binding) {
    String reason =
        isLeaseKept() ? "" : ", because the lease is lost and has not been granted again yet";
    Throwable cause = status.failure().orElse(null);
    String detail =
        "the key could not be written within "
            + DurationText.of(calls.settings().timeout())
            + reason;
    bindFailed(
        binding.bind(), calls.timedOut(BindingRpcs.OPERATION, WriteOutcome.UNKNOWN, detail, cause));
  }

  private void bindFailed(Bind bind, EtcdException failure) {
    Bytes before = bind.valueBefore();
    if (before == null) {
      unbindWithoutRequest(failure);
    } else {
      goBack(before, bind, failure);
    }
  }

  /**
   * Goes back to the value that was bound before, so that a registration does not end by a bind.
   */
  private void goBack(Bytes before, Bind bind, @Nullable EtcdException failure) {
    moveTo(new Bound(before, bind)).endWait(failure);
    request(Request.RESTORE);
  }

  /** The lease was lost, so the server has deleted the key. */
  void lost() {
    if (isBound()) {
      changeState(BoundKey.State.PENDING);
    } else {
      moveTo(new Unbound()).endWait(null);
    }
  }

  /** The lease was granted again. */
  void restore() {
    backoff.reset();
    if (isBound()) {
      putAgain();
    }
  }

  /** The lease was closed. */
  void close() {
    moveTo(new Unbound()).endWait(BindingRpcs.closed());
  }

  @Override
  public void onPut(LeaseId lease, Bytes value) {
    tasks.execute(() -> putWith(lease, value));
  }

  private void putWith(LeaseId lease, Bytes value) {
    boolean isOwnExpected =
        inFlight == null ? status.state() == BoundKey.State.BOUND : inFlight != Request.CHECK;
    if (!isOwnExpected || !lease.equals(owner.leasePhase().lease().id()) || isOutdated(value)) {
      doubt();
    }
  }

  private boolean isOutdated(@Nullable Bytes stored) {
    return stored != null
        && phase instanceof Wanted wanted
        && !wanted.value().equals(stored)
        && replaced.contains(stored);
  }

  @Override
  public void onDoubt() {
    tasks.execute(this::doubt);
  }

  private void doubt() {
    isInDoubt = true;
    checkIfInDoubt();
  }

  /** A pending key needs no check, because the request that puts it shows its state. */
  private void checkIfInDoubt() {
    if (isInDoubt && isBound() && inFlight == null && status.state() != BoundKey.State.PENDING) {
      request(Request.CHECK);
    }
  }

  private void putAgain() {
    request(phase instanceof Binding ? Request.PUT : Request.RESTORE);
  }

  private void request(Request request) {
    Timer.stop(retry);
    next = request;
    sendNext();
  }

  private void sendNext() {
    Request now = next;
    if (now == null
        || inFlight != null
        || !(owner.leasePhase() instanceof RegrantPhase.Kept kept)) {
      return;
    }
    next = null;
    inFlight = now;
    isInDoubt = false;
    var unused =
        send(now, kept.lease().id())
            .whenComplete(
                (stored, failure) -> tasks.execute(() -> answered(now, kept, stored, failure)));
  }

  private CompletableFuture<StoredKey> send(Request request, LeaseId id) {
    return switch (request) {
      case PUT -> BindingRpcs.put(calls, id, fullKey, ((Wanted) phase).value());
      case RESTORE -> BindingRpcs.restore(calls, id, fullKey, ((Wanted) phase).value());
      case CHECK -> BindingRpcs.check(calls, id, fullKey, revision);
      case DELETE -> BindingRpcs.delete(calls, id, fullKey);
    };
  }

  private void answered(
      Request request,
      RegrantPhase sentIn,
      @Nullable StoredKey stored,
      @Nullable Throwable failure) {
    inFlight = null;
    if (next != null) {
      sendNext();
    } else if (!(phase instanceof Wanted wanted)) {
      moveTo(new Unbound()).endWait(failure instanceof EtcdException known ? known : null);
      owner.forget(this);
    } else if (sentIn.equals(owner.leasePhase())) { // else restore() follows
      if (stored != null) {
        succeeded(wanted, isOutdated(stored.value()) ? StoredKey.MISSING : stored);
      } else if (request == Request.CHECK) {
        retry = tasks.after(backoff.next(), this::doubt);
      } else if (failure instanceof EtcdException known) {
        refused(known);
      }
    }
  }

  private void succeeded(Wanted wanted, StoredKey stored) {
    changeState(stored.state());
    moveTo(new Bound(wanted.value(), wanted.bind())).endWait(null);
    switch (stored.state()) {
      case BOUND -> revision = stored.revision();
      // after a backoff, because somebody may delete the key each time that it appears
      case PENDING -> retry = tasks.after(backoff.next(), this::putAgain);
      case TAKEN -> {}
    }
    checkIfInDoubt();
  }

  private void refused(EtcdException failure) {
    boolean mayBeLost = failure.code() == Code.LEASE_NOT_FOUND;
    if (phase instanceof Binding binding && !mayBeLost) {
      bindFailed(binding.bind(), failure);
      return;
    }
    setState(BoundKey.State.PENDING, failure);
    retry = tasks.after(backoff.next(), this::putAgain);
    if (mayBeLost) {
      owner.leasePhase().lease().renewNow(); // which confirms whether it is lost
    }
  }

  private void changeState(BoundKey.State state) {
    if (state != status.state()) {
      setState(state, null);
    }
  }

  private void setState(BoundKey.State state, @Nullable EtcdException failure) {
    status = new BoundKey(status.key(), state, Optional.ofNullable(failure));
    owner.changed(status);
  }
}
