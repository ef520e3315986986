package dev.rondo.etcd.kv.write;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.MalformedResponse;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.wire.Compare;
import dev.rondo.etcd.wire.DeleteRangeRequest;
import dev.rondo.etcd.wire.DeleteRangeResponse;
import dev.rondo.etcd.wire.KeyValue;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A slot: the helper key that makes a write exactly-once. One write at a time uses the slot. The
 * write's transaction compares the slot's mod revision, and puts a <em>mark</em> into the slot,
 * which consists of the write's ID and the branch that ran.
 *
 * <p>The first attempt that is applied changes the slot's mod revision, so the comparison fails for
 * all other attempts. Therefore at most one attempt of a write is applied, and none after the slot
 * has been passed on to the next write.
 *
 * @param revision the slot's mod revision; 0 until the key is known to exist
 * @param write the ID of the write that is using the slot, which is included in the mark
 */
record WriteSlot(ByteString key, SlotLease lease, long revision, long write) {
  /**
   * What a slot shows about the write that is using it. The first three states are stored in the
   * slot as marks.
   */
  enum SlotState {
    /** The write was applied, and its comparisons held. */
    THEN,
    /** The write was applied, and a comparison failed. */
    ELSE,
    /** The client has voided the slot: the write was not applied, and never will be. */
    VOID,
    /** No attempt has taken effect yet. */
    UNCHANGED,
    /**
     * The slot was deleted, restored from a backup, or marked by a copy of this process (one that
     * was started from the same memory image). No further attempt can be applied.
     */
    LOST
  }

  /**
   * The result of reading a slot.
   *
   * @param header the response's header, with its revision replaced by the slot's mod revision
   * @param next the slot as the next write must use it
   */
  record SlotReading(SlotState state, ResponseHeader header, WriteSlot next) {}

  /**
   * Returns the RPC for transactions that check a slot. All of these transactions are safe to
   * retry.
   */
  static Rpc<TxnRequest, TxnResponse> rpc(String operation) {
    return Rpcs.Kv.REPEATABLE_TXN.named(operation);
  }

  WriteSlot forWrite(long id) {
    return new WriteSlot(key, lease, revision, id);
  }

  /**
   * Returns this slot as the next write must use it.
   *
   * @param modRevision the slot's current mod revision, or 0 if that is unknown
   */
  WriteSlot at(long modRevision) {
    return new WriteSlot(key, lease, modRevision, 0);
  }

  /** Returns the transaction that creates the slot if necessary, and reads it. */
  TxnRequest creation() {
    return whenUnchanged().addSuccess(put("")).addSuccess(get()).build();
  }

  /**
   * Returns the slot with its mod revision, given the response to {@link #creation}. Returns empty
   * if the key already contains a mark, which means that a copy of this process is using it.
   */
  Optional<WriteSlot> created(TxnResponse response) {
    KeyValue stored = stored(lastGet(response).getKvsList());
    if (stored.getModRevision() == 0) {
      throw MalformedResponse.exception("txn", "a slot that was just created is missing");
    }
    return stored.getValue().isEmpty()
        ? Optional.of(at(stored.getModRevision()))
        : Optional.empty();
  }

  /**
   * Makes {@code txn} exactly-once: adds the comparison of the slot to the guards, and a put of the
   * mark to each branch that can run.
   */
  GuardedTxn guard(TxnRequest txn, Guards guards, Calls calls) {
    TxnRequest.Builder marked = txn.toBuilder().addSuccess(put(mark(SlotState.THEN)));
    if (txn.getCompareCount() > 0) {
      marked.addFailure(put(mark(SlotState.ELSE)));
    }
    return GuardedTxn.of(
        guards.and(List.of(isUnchanged())).compares(), marked.build(), List.of(get()), calls);
  }

  /**
   * Returns the transaction that voids the slot, so that no attempt of the write can be applied
   * afterwards. It also reads the slot, which shows whether an attempt had already been applied.
   */
  TxnRequest voiding() {
    return whenUnchanged().addSuccess(put(mark(SlotState.VOID))).addSuccess(get()).build();
  }

  /**
   * Returns the request that replaces {@link #voiding} when etcd is out of space and may reject any
   * transaction. It deletes the slot and returns the previous value. The drawback is that a retry
   * of this request no longer finds the mark.
   */
  DeleteRangeRequest deletion() {
    return DeleteRangeRequest.newBuilder().setKey(key).setPrevKv(true).build();
  }

  /**
   * Returns the slot's state, given the response to a transaction whose last operation read the
   * slot.
   */
  SlotReading read(TxnResponse response) {
    return reading(response.getHeader(), lastGet(response).getKvsList());
  }

  /** Returns the slot's state, given the response to a get of the slot. */
  SlotReading read(RangeResponse response) {
    return reading(response.getHeader(), response.getKvsList());
  }

  private static RangeResponse lastGet(TxnResponse response) {
    if (response.getResponsesCount() == 0) {
      throw MalformedResponse.exception(
          "txn", "the response does not contain the result of reading the slot");
    }
    return response.getResponses(response.getResponsesCount() - 1).getResponseRange();
  }

  private static KeyValue stored(List<KeyValue> found) {
    return found.isEmpty() ? KeyValue.getDefaultInstance() : found.get(0);
  }

  /** Returns the write's final state, given the response to {@link #deletion}. */
  SlotReading readDeleted(DeleteRangeResponse response) {
    SlotReading before = reading(response.getHeader(), response.getPrevKvsList());
    return new SlotReading(
        before.state == SlotState.UNCHANGED ? SlotState.VOID : before.state, before.header, at(0));
  }

  private SlotReading reading(ResponseHeader header, List<KeyValue> found) {
    KeyValue stored = stored(found);
    long modRevision = stored.getModRevision();
    return new SlotReading(
        state(stored), header.toBuilder().setRevision(modRevision).build(), at(modRevision));
  }

  private SlotState state(KeyValue stored) {
    if (stored.getModRevision() == revision) {
      return SlotState.UNCHANGED;
    }
    return Stream.of(SlotState.THEN, SlotState.ELSE, SlotState.VOID)
        .filter(state -> mark(state).equals(stored.getValue().toStringUtf8()))
        .findAny()
        .orElse(SlotState.LOST);
  }

  private String mark(SlotState state) {
    return Long.toHexString(write) + " " + state;
  }

  private TxnRequest.Builder whenUnchanged() {
    return TxnRequest.newBuilder().addCompare(isUnchanged()).addFailure(get());
  }

  private Compare isUnchanged() {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(Compare.CompareTarget.MOD)
        .setModRevision(revision)
        .build();
  }

  /**
   * Returns a put of the slot. It sets the lease explicitly, because a put with {@code
   * ignore_lease} can crash etcd permanently if the key has just been deleted.
   */
  private RequestOp put(String value) {
    return RequestOp.newBuilder()
        .setRequestPut(
            PutRequest.newBuilder()
                .setKey(key)
                .setValue(ByteString.copyFromUtf8(value))
                .setLease(lease.id()))
        .build();
  }

  private RequestOp get() {
    return RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)).build();
  }
}
