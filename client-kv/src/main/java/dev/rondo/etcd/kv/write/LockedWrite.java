package dev.rondo.etcd.kv.write;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.wire.KeyValue;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import java.util.function.Function;

/**
 * Carries out a write under a {@link LockGuard}. If an earlier write has gone unanswered, this
 * class first rewrites the lock key, so that the earlier write cannot arrive late and overwrite
 * this one. A rewrite also fails the guard of concurrent writes, which are then sent again.
 */
final class LockedWrite {
  private final WriteOperation<?> caller;
  private final Guards guards;
  private final LockGuard lock;
  private final TxnRequest txn;
  private volatile long sentAt; // the mod revision that the latest request requires

  LockedWrite(WriteOperation<?> caller, Guards guards, LockGuard lock, TxnRequest txn) {
    this.caller = caller;
    this.guards = guards;
    this.lock = lock;
    this.txn = txn;
  }

  void start() {
    caller.onAbandoned(() -> lock.unanswered(sentAt));
    if (caller.begin()) {
      invalidateLateWrites();
    }
  }

  private void invalidateLateWrites() {
    long revision = lock.modRevision();
    if (!lock.admitsLateWrite(revision)) {
      send(revision);
      return;
    }
    var rpc = Rpcs.Kv.REPEATABLE_TXN.named(caller.operation());
    caller.then(
        caller.step(caller.calls().call(rpc, lock.rewrite(revision), Function.identity())),
        // If the key has already changed, the write's guard fails, and the key is read.
        response -> send(response.getSucceeded() ? keyWritten(response) : revision),
        failure -> caller.fail(caller.notApplied("", failure)));
  }

  private long keyWritten(TxnResponse response) {
    lock.setModRevision(response.getHeader().getRevision());
    return response.getHeader().getRevision();
  }

  private void send(long revision) {
    sentAt = revision;
    Guards current = guards.withLockKeyAt(revision);
    try {
      caller.then(
          caller.send(
              step ->
                  new WriteSender(step, current)
                      .send(caller.operation(), txn, Function.identity())),
          this::applied,
          this::failed);
    } catch (IllegalArgumentException refused) {
      caller.fail(refused);
    }
  }

  private void applied(TxnResponse response) {
    if (response.getSucceeded()
        && txn.getSuccessList().stream()
            .anyMatch(op -> op.getRequestPut().getKey().equals(lock.key()))) {
      var unused = keyWritten(response); // a leader has proclaimed a new value
    }
    caller.succeed(() -> response);
  }

  private void failed(Throwable failure) {
    if (!(failure instanceof EtcdException known)) {
      lock.unanswered(sentAt);
      caller.fail(failure);
    } else if (known.code() == Code.GUARD_FAILED) {
      readLockKey(known);
    } else {
      // A full store has answered, and would also reject the rewrite, and so all later deletes.
      if (known.outcome() == WriteOutcome.UNKNOWN && known.code() != Code.NO_SPACE) {
        lock.unanswered(sentAt);
      }
      caller.fail(failure);
    }
  }

  /** Finds out whether a guard has failed only because the lock key has been rewritten. */
  private void readLockKey(EtcdException refusal) {
    RangeRequest get = RangeRequest.newBuilder().setKey(lock.key()).setKeysOnly(true).build();
    boolean isUnknown = refusal.outcome() == WriteOutcome.UNKNOWN;
    if (isUnknown) {
      lock.unanswered(sentAt);
    }
    caller.then(
        caller.step(caller.calls().call(Rpcs.Kv.GET, get, Function.identity())),
        found -> lockKeyRead(found, refusal),
        failure ->
            caller.fail(
                isUnknown && failure instanceof EtcdException known
                    ? caller.unknown(known)
                    : caller.notApplied("", failure)));
  }

  private void lockKeyRead(RangeResponse found, EtcdException refusal) {
    KeyValue stored = found.getKvsCount() == 0 ? KeyValue.getDefaultInstance() : found.getKvs(0);
    if (stored.getCreateRevision() != lock.createRevision() || stored.getModRevision() == sentAt) {
      guards.hasFailed().set(true);
      caller.fail(refusal);
      return;
    }
    lock.setModRevision(stored.getModRevision());
    if (refusal.outcome() == WriteOutcome.NOT_APPLIED) {
      invalidateLateWrites();
    } else {
      String detail = "an attempt got no response, and the lock key has changed since";
      caller.fail(caller.unknown(caller.notApplied(Code.UNAVAILABLE, detail)));
    }
  }
}
