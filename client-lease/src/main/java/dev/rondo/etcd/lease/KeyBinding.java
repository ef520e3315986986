package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.runtime.Backoff;
import dev.rondo.etcd.balancer.internal.runtime.ObservedCall;
import dev.rondo.etcd.balancer.internal.runtime.TaskLoop;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import dev.rondo.etcd.lease.BindingPhase.Bind;
import dev.rondo.etcd.lease.BindingPhase.Binding;
import dev.rondo.etcd.lease.BindingPhase.Bound;
import dev.rondo.etcd.lease.BindingPhase.Unbinding;
import dev.rondo.etcd.lease.BindingPhase.Unbound;
import dev.rondo.etcd.lease.BindingPhase.Wanted;
import dev.rondo.etcd.lease.BindingRpcs.StoredKey;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one bound key of a {@link RegrantingLease} in the desired state. The {@link BindingPhase}
 * records what the application wants, and this class sends the requests that bring etcd into that
 * state. Only one request is in flight at a time, so that requests cannot overtake each other.
 *
 * <p>Confined to the lease's task loop.
 */
final class KeyBinding {
  /** The collection that holds all bindings of the lease. */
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
    /** Puts the key for a call of {@code bind}, overwriting any existing value. */
    PUT,
    /** Puts the key again, unless another client has written it. */
    RESTORE,
    /** Reads the key to find out whether somebody else has changed it. */
    CHECK,
    DELETE
  }

  private final Owner owner;
  private final TaskLoop tasks;
  private final Bytes fullKey; // including the namespace prefix
  private final Backoff backoff;
  private final ReplacedValues replaced = new ReplacedValues();

  private BindingPhase phase = new Unbound();

  // What the client knows about the key in etcd.
  private BoundKey status;
  private @Nullable BoundKeyWatch watch; // null unless the phase is a watched one
  private long revision; // the last known mod revision
  private boolean needsCheck; // the key may have changed since the last request was sent

  // The state of the requests for this key.
  private Calls calls;
  private @Nullable Request inFlight;
  private @Nullable Request next; // waits while the lease is lost or a request is in flight
  private @Nullable Timer retry;

  KeyBinding(Owner owner, Calls calls, TaskLoop tasks, Bytes key, Bytes fullKey) {
    this.owner = owner;
    this.calls = calls;
    this.tasks = tasks;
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

  /**
   * Switches to the phase {@code other}, and returns the previous phase. The calling code is
   * responsible for calling {@link BindingPhase#endWait} on the returned phase.
   */
  private BindingPhase moveTo(BindingPhase other) {
    BindingPhase previous = phase;
    phase = other;
    if (previous instanceof Wanted before
        && !(other instanceof Wanted now && now.value().equals(before.value()))) {
      replaced.add(before.value());
    }
    if (other.isWatched() && watch == null) {
      watch = new BoundKeyWatch(calls, tasks, fullKey, this::keyPut, this::requestCheck);
      watch.start();
    } else if (!other.isWatched() && watch != null) {
      watch.close();
      watch = null;
    }
    if (!isBound()) {
      next = null;
      Timer.stop(retry);
    }
    return previous;
  }

  /** Reports the following requests to observers as steps of {@code call}, until that call ends. */
  void reportTo(ObservedCall call) {
    calls = calls.stepsOf(call);
  }

  void bind(Bytes value, OperationFuture<Void> caller) {
    Bytes before = phase instanceof Wanted wanted ? wanted.confirmedValue() : null;
    Binding binding = new Binding(value, new Bind(caller, before));
    moveTo(binding)
        .endWait(
            cancelled(
                "superseded by a later bind of the same key; wait for the result of that bind"
                    + " instead"));
    backoff.reset();
    setState(BoundKey.State.PENDING, null);
    request(Request.PUT);
    caller.startDeadline(tasks, calls.settings().timeout(), () -> timedOut(binding));
  }

  void unbind(@Nullable OperationFuture<Void> caller) {
    BindingPhase previous = moveTo(caller == null ? new Unbound() : new Unbinding(caller));
    owner.unbound(status.key()); // first, because a woken caller may list the keys immediately
    previous.endWait(
        cancelled(
            "the key was unbound before its put was confirmed; bind it again if you still need"
                + " it"));
    if (isLeaseKept()) {
      request(Request.DELETE);
    } else {
      unbindWithoutRequest(null); // the lease is lost, so etcd has deleted the key
    }
  }

  private static EtcdException cancelled(String reason) {
    return BindingRpcs.failure(Code.CANCELLED, reason, null);
  }

  private void unbindWithoutRequest(@Nullable EtcdException failure) {
    BindingPhase previous = moveTo(new Unbound());
    owner.unbound(status.key());
    previous.endWait(failure);
    if (inFlight == null) {
      owner.forget(this);
    }
  }

  /**
   * Handles a bind whose future the caller has cancelled or completed. The put may already have
   * been applied, so the key is unbound. If the future was completed rather than cancelled, and an
   * earlier value was bound, that value is restored instead.
   */
  void abandoned(OperationFuture<Void> caller) {
    if (!(phase instanceof Wanted wanted) || wanted.bind().caller() != caller) {
      return;
    }
    Bytes before = wanted.bind().valueBefore();
    if (caller.isCancelled() || before == null) {
      unbind(null);
    } else {
      revertTo(before, wanted.bind(), null);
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
      revertTo(before, bind, failure);
    }
  }

  /**
   * Reverts to the previously bound value, so that a failed update does not remove an existing
   * registration.
   */
  private void revertTo(Bytes before, Bind bind, @Nullable EtcdException failure) {
    moveTo(new Bound(before, bind)).endWait(failure);
    request(Request.RESTORE);
  }

  /** Called when the lease has been lost, which means that etcd has deleted the key. */
  void lost() {
    if (isBound()) {
      changeState(BoundKey.State.PENDING);
    } else {
      moveTo(new Unbound()).endWait(null);
    }
  }

  /** Called when the lease has been granted again. Writes the key again if it is still bound. */
  void restore() {
    backoff.reset();
    if (isBound()) {
      putAgain();
    }
  }

  /** Called when the lease has been closed. Fails a bind or an unbind that is still waiting. */
  void close() {
    moveTo(new Unbound()).endWait(BindingRpcs.closed());
  }

  private void keyPut(KeyValue stored) {
    boolean isOwnExpected =
        inFlight == null ? status.state() == BoundKey.State.BOUND : inFlight != Request.CHECK;
    if (!isOwnExpected
        || !stored.lease().equals(owner.leasePhase().lease().id())
        || isOutdated(stored.value())) {
      requestCheck();
    }
  }

  private boolean isOutdated(@Nullable Bytes stored) {
    return stored != null
        && phase instanceof Wanted wanted
        && !wanted.value().equals(stored)
        && replaced.contains(stored);
  }

  private void requestCheck() {
    needsCheck = true;
    checkIfNeeded();
  }

  /**
   * Reads the key if it may have changed. A {@code PENDING} key needs no read, because the upcoming
   * put reveals its state.
   */
  private void checkIfNeeded() {
    if (needsCheck && isBound() && inFlight == null && status.state() != BoundKey.State.PENDING) {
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
    needsCheck = false;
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
    } else if (sentIn.equals(owner.leasePhase())) { // otherwise the lease was lost; see restore()
      if (stored != null) {
        succeeded(wanted, isOutdated(stored.value()) ? StoredKey.MISSING : stored);
      } else if (request == Request.CHECK) {
        retry = tasks.after(backoff.next(), this::requestCheck);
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
      // Back off first, because somebody may be deleting the key each time it appears.
      case PENDING -> retry = tasks.after(backoff.next(), this::putAgain);
      case TAKEN -> {}
    }
    checkIfNeeded();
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
      owner.leasePhase().lease().renewNow(); // the response shows whether the lease is lost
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
