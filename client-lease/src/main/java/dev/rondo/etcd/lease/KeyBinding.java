package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.TaskFuture;
import dev.rondo.etcd.balancer.internal.time.Backoff;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.lease.BindingRpcs.StoredKey;
import dev.rondo.etcd.lease.watch.BoundKeyWatcher;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A key that is bound to a {@link RegrantingLease}. Sends one request at a time, so that none
 * overtakes another. Used by the lease's tasks only, except as a listener.
 */
final class KeyBinding implements BoundKeyWatcher.KeyListener {
  private enum Request {
    /** Puts the key for the user, whatever its value is. */
    PUT,
    /** Puts the key again, unless another client has written it. */
    RESTORE,
    /** Reads the key, which somebody else may have changed. */
    CHECK,
    DELETE
  }

  private final RegrantingLease lease;
  private final Calls calls;
  private final BoundKeyWatcher watcher;
  private final Bytes fullKey; // with the prefix of the namespace
  private final Backoff backoff;
  private BoundKey status;
  private Bytes value = Bytes.EMPTY;
  private @Nullable Bytes confirmedValue; // of the last successful bind; then the key is watched
  private long revision; // the last known mod revision
  private boolean isBound;
  private boolean isInDoubt; // the key may have changed since the last request was sent
  private @Nullable Request next; // sent when the lease is not lost and nothing is in flight
  private @Nullable Request inFlight;
  private @Nullable TaskFuture<Void> bindingFuture; // for the last bind or unbind
  private @Nullable TaskFuture<Void> lastBind; // even after its wait has ended
  private @Nullable Bytes valueBefore; // that was confirmed before the last bind
  private @Nullable Timer retry;

  KeyBinding(RegrantingLease lease, Calls calls, Bytes key, Bytes fullKey) {
    this.lease = lease;
    this.calls = calls;
    this.watcher = BoundKeyWatcher.of(calls);
    this.backoff = new Backoff(calls.scheduler());
    this.fullKey = fullKey;
    this.status = new BoundKey(key, BoundKey.State.PENDING, Optional.empty());
  }

  boolean isBound() {
    return isBound;
  }

  BoundKey toBoundKey() {
    return status;
  }

  void bind(Bytes newValue, TaskFuture<Void> newWaiter) {
    replaceWaiter(newWaiter, "another value was bound to the key");
    lastBind = newWaiter;
    valueBefore = confirmedValue;
    newWaiter.startDeadline(lease.tasks(), calls.settings().timeout(), this::timedOut);
    backoff.reset();
    value = newValue;
    isBound = true;
    setState(BoundKey.State.PENDING, null);
    request(Request.PUT);
  }

  void unbind(@Nullable TaskFuture<Void> newWaiter) {
    stop();
    lease.updateKeys(); // first, because the caller may read them as soon as the wait ends
    replaceWaiter(newWaiter, "the key was unbound");
    if (lease.isLost()) {
      cancelPut(null); // the server has deleted the key
    } else {
      request(Request.DELETE);
    }
  }

  private void replaceWaiter(@Nullable TaskFuture<Void> newWaiter, String reason) {
    endWait(BindingRpcs.failure(Code.CANCELLED, reason, null));
    bindingFuture = newWaiter;
  }

  private void endWait(@Nullable EtcdException failure) {
    if (bindingFuture != null) {
      TaskFuture<Void> ended = bindingFuture;
      bindingFuture = null;
      ended.end(null, failure);
    }
  }

  /** The lease was lost, so the server has deleted the key. */
  void lost() {
    if (isBound) {
      changeState(BoundKey.State.PENDING);
    } else {
      next = null;
      endWait(null);
    }
  }

  /** The lease was granted again. */
  void restore() {
    backoff.reset();
    if (isBound) {
      putAgain();
    }
  }

  @Override
  public void onPut(LeaseId owner) {
    lease.tasks().execute(() -> putBy(owner));
  }

  private void putBy(LeaseId owner) {
    boolean isOwnExpected =
        inFlight == null ? status.state() == BoundKey.State.BOUND : inFlight != Request.CHECK;
    if (!isOwnExpected || !owner.equals(lease.id())) {
      doubt();
    }
  }

  @Override
  public void onDoubt() {
    lease.tasks().execute(this::doubt);
  }

  private void doubt() {
    isInDoubt = true;
    checkIfInDoubt();
  }

  /** A pending key needs no check, because the request that puts it shows its state. */
  private void checkIfInDoubt() {
    if (isInDoubt && isBound && inFlight == null && status.state() != BoundKey.State.PENDING) {
      request(Request.CHECK);
    }
  }

  private void putAgain() {
    request(bindingFuture == null ? Request.RESTORE : Request.PUT);
  }

  private void request(Request request) {
    Timer.stop(retry);
    next = request;
    sendNext();
  }

  private void sendNext() {
    Request now = next;
    if (now == null || inFlight != null || lease.isLost()) {
      return;
    }
    next = null;
    inFlight = now;
    isInDoubt = false;
    long generation = lease.restorations();
    var unused =
        send(now)
            .whenComplete(
                (stored, failure) ->
                    lease.tasks().execute(() -> answered(now, generation, stored, failure)));
  }

  private CompletableFuture<StoredKey> send(Request request) {
    return switch (request) {
      case PUT -> BindingRpcs.put(calls, lease.id(), fullKey, value);
      case RESTORE -> BindingRpcs.restore(calls, lease.id(), fullKey, value);
      case CHECK -> BindingRpcs.check(calls, lease.id(), fullKey, revision);
      case DELETE -> BindingRpcs.delete(calls, lease.id(), fullKey);
    };
  }

  private void answered(
      Request request, long generation, @Nullable StoredKey stored, @Nullable Throwable failure) {
    inFlight = null;
    if (next != null) {
      sendNext();
    } else if (!isBound) {
      endWait(failure instanceof EtcdException known ? known : null);
      lease.forget(this);
    } else if (generation == lease.restorations() && !lease.isLost()) { // else restore() follows
      if (stored != null) {
        succeeded(stored);
      } else if (request == Request.CHECK) {
        retry = lease.tasks().after(backoff.next(), this::doubt);
      } else if (failure instanceof EtcdException known) {
        refused(known);
      }
    }
  }

  private void succeeded(StoredKey stored) {
    if (confirmedValue == null) {
      watcher.add(fullKey, this);
    }
    confirmedValue = value;
    changeState(stored.state());
    endWait(null);
    switch (stored.state()) {
      case BOUND -> revision = stored.revision();
      // after a backoff, because somebody may delete the key each time that it appears
      case PENDING -> retry = lease.tasks().after(backoff.next(), this::putAgain);
      case TAKEN -> {}
    }
    checkIfInDoubt();
  }

  private void refused(EtcdException failure) {
    boolean isLost = failure.code() == Code.LEASE_NOT_FOUND;
    if (bindingFuture != null && !isLost) {
      bindFailed(failure);
      return;
    }
    setState(BoundKey.State.PENDING, failure);
    retry = lease.tasks().after(backoff.next(), this::putAgain);
    if (isLost) {
      lease.notFound();
    }
  }

  /** Goes back to the value that was bound before, so that a registration does not end by this. */
  private void bindFailed(EtcdException failure) {
    if (confirmedValue == null) {
      cancelPut(failure);
    } else {
      value = confirmedValue;
      endWait(failure);
      request(Request.RESTORE);
    }
  }

  private void timedOut() {
    String reason = lease.isLost() ? ": the lease is lost" : "";
    Throwable cause = status.failure().orElse(null);
    String detail = "not put within " + calls.settings().timeout() + reason;
    bindFailed(calls.timedOut(BindingRpcs.OPERATION, WriteOutcome.UNKNOWN, detail, cause));
  }

  /** The caller has ended the future of a bind, whose put may have been applied. */
  void abandoned(TaskFuture<Void> bind) {
    if (bind != lastBind || !isBound) {
      return;
    }
    if (bind.isCancelled() || valueBefore == null) {
      unbind(null);
    } else { // as after a failure
      value = valueBefore;
      confirmedValue = value;
      endWait(null);
      request(Request.RESTORE);
    }
  }

  /** Unbinds the key without a request, and ends the wait. */
  private void cancelPut(@Nullable EtcdException failure) {
    stop();
    lease.updateKeys();
    endWait(failure);
    if (inFlight == null) {
      lease.forget(this);
    }
  }

  private void stop() {
    isBound = false;
    next = null;
    Timer.stop(retry);
    if (confirmedValue != null) {
      confirmedValue = null;
      watcher.remove(fullKey, this);
    }
  }

  private void changeState(BoundKey.State state) {
    if (state != status.state()) {
      setState(state, null);
    }
  }

  private void setState(BoundKey.State state, @Nullable EtcdException failure) {
    status = new BoundKey(status.key(), state, Optional.ofNullable(failure));
    lease.changed(this);
  }

  /** Stops because the lease was closed. */
  void close(EtcdException reason) {
    stop();
    endWait(reason);
  }
}
