package dev.rondo.etcd.kv.write;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.wire.Compare;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.TxnRequest;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The guard of the writes under one held lock. Each write requires a particular mod revision of the
 * lock key. Rewriting that key therefore invalidates all writes that are still on their way,
 * without giving up the lock. {@link LockedWrite} does that after a write has gone unanswered.
 * Thread-safe.
 */
public final class LockGuard {
  private final ByteString key;
  private final long createRevision;
  private final AtomicLong unansweredAt = new AtomicLong();
  private volatile long modRevision;

  LockGuard(ByteString key, long createRevision) {
    this.key = key;
    this.createRevision = createRevision;
    this.modRevision = createRevision;
  }

  ByteString key() {
    return key;
  }

  long createRevision() {
    return createRevision;
  }

  /** Returns the last known mod revision of the lock key. */
  long modRevision() {
    return modRevision;
  }

  void setModRevision(long seen) {
    modRevision = seen;
  }

  /** Records that a write that requires this mod revision may still be applied. */
  void unanswered(long revision) {
    unansweredAt.accumulateAndGet(revision, Math::max);
  }

  /** Returns whether an unanswered write can be applied while the key has this mod revision. */
  boolean admitsLateWrite(long revision) {
    return unansweredAt.get() >= revision;
  }

  /** Returns the comparison that stands for this guard in {@link Guards#compares}. */
  Compare placeholder() {
    return isAt(createRevision);
  }

  Compare isAt(long revision) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(Compare.CompareTarget.MOD)
        .setModRevision(revision)
        .build();
  }

  /** Returns a transaction that changes only the key's mod revision, and is safe to repeat. */
  TxnRequest rewrite(long revision) {
    var put = PutRequest.newBuilder().setKey(key).setIgnoreValue(true).setIgnoreLease(true);
    return TxnRequest.newBuilder()
        .addCompare(isAt(revision))
        .addSuccess(RequestOp.newBuilder().setRequestPut(put))
        .build();
  }
}
