package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.Txn;
import java.util.List;

/** The state of a counter's key at one time. */
record CounterState(
    long number,
    Bytes value,
    Revision createRevision,
    Revision modRevision,
    long version,
    boolean hasLease) {
  /** The state of a counter whose key does not exist. */
  static final CounterState MISSING =
      new CounterState(0, Bytes.EMPTY, Revision.NONE, Revision.NONE, 0, false);

  /**
   * Returns the state that a read of the counter's key has found.
   *
   * @throws dev.rondo.etcd.api.DecodingException if the stored value is not a number
   */
  static CounterState of(List<KeyValue> found) {
    if (found.isEmpty()) {
      return MISSING;
    }
    KeyValue kv = found.get(0);
    return new CounterState(
        kv.value(Codec.int64()),
        kv.value(),
        kv.createRevision(),
        kv.modRevision(),
        kv.version(),
        !kv.lease().isNone());
  }

  boolean isMissing() {
    return version == 0;
  }

  /** Returns the state after {@code sum} has been written at {@code revision}. */
  CounterState after(long sum, Revision revision) {
    return new CounterState(
        sum,
        Codec.int64().encode(sum),
        isMissing() ? revision : createRevision,
        revision,
        version + 1,
        hasLease);
  }

  /**
   * Starts a transaction that succeeds only if the key is still in this state. It compares the
   * value as well as the revision, because etcd reuses revisions after a restore from a backup.
   */
  Txn whenUnchanged(Bytes key) {
    Compare sameRevision = Compare.modRevision(key).isEqualTo(modRevision);
    return isMissing()
        ? Txn.when(sameRevision)
        : Txn.when(sameRevision, Compare.value(key).isEqualTo(value));
  }

  /** Returns whether writes or deletes can lead from {@code earlier} to this different state. */
  boolean canFollow(CounterState earlier) {
    if (isMissing()) {
      return true;
    }
    return createRevision.equals(earlier.createRevision)
        ? version > earlier.version && modRevision.compareTo(earlier.modRevision) > 0
        : createRevision.compareTo(earlier.modRevision) > 0;
  }
}
