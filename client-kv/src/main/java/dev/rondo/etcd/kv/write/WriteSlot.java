package dev.rondo.etcd.kv.write;

import com.google.protobuf.ByteString;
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
 * A key that one write at a time compares and marks. Each attempt that takes effect moves the slot
 * to a new revision, which the other attempts do not compare. So at most one attempt of a write
 * takes effect, and none after the next write has begun.
 *
 * @param revision the mod revision; 0 until the key is known to exist
 * @param write the id of the write that has the slot, which its mark names
 */
record WriteSlot(ByteString key, SlotLease lease, long revision, long write) {
  /** What a slot says about its current write. The first three are marks. */
  enum SlotState {
    /** The write was applied, and its comparisons held. */
    THEN,
    /** The write was applied, and a comparison failed. */
    ELSE,
    /** The slot was closed: the write was not applied, and never will be. */
    VOID,
    /** No attempt has taken effect yet. */
    UNCHANGED,
    /**
     * The slot was deleted, restored from a backup, or marked by a copy of this process. No further
     * attempt takes effect.
     */
    LOST
  }

  /**
   * The state of a slot.
   *
   * @param header that of the response, but with the mod revision of the slot
   * @param next the slot for the next write
   */
  record SlotReading(SlotState state, ResponseHeader header, WriteSlot next) {}

  /** Returns the RPC for the transactions of a slot, each of which may be repeated. */
  static Rpc<TxnRequest, TxnResponse> rpc(String operation) {
    return Rpcs.Kv.REPEATABLE_TXN.named(operation);
  }

  WriteSlot forWrite(long id) {
    return new WriteSlot(key, lease, revision, id);
  }

  /** Returns the slot for the next write, given its mod revision or 0 if that is unknown. */
  WriteSlot at(long modRevision) {
    return new WriteSlot(key, lease, modRevision, 0);
  }

  /** Returns the transaction that creates the slot if necessary, and reads it. */
  TxnRequest creation() {
    return whenUnchanged().addSuccess(put("")).addSuccess(get()).build();
  }

  /**
   * Returns the slot after its {@link #creation}; empty if a copy of this process has marked it.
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

  /** Returns {@code txn} so that it takes effect only once, and marks the slot in either branch. */
  GuardedTxn guard(TxnRequest txn, Guards guards, int maxSize) {
    TxnRequest.Builder marked = txn.toBuilder().addSuccess(put(mark(SlotState.THEN)));
    if (txn.getCompareCount() > 0) {
      marked.addFailure(put(mark(SlotState.ELSE)));
    }
    return GuardedTxn.of(
        guards.and(List.of(isUnchanged())).compares(), marked.build(), List.of(get()), maxSize);
  }

  /**
   * Returns the transaction after which no attempt of the write takes effect. It reads the slot.
   */
  TxnRequest closing() {
    return whenUnchanged().addSuccess(put(mark(SlotState.VOID))).addSuccess(get()).build();
  }

  /**
   * Returns a {@link #closing} for a server without space, which may refuse any transaction. Unlike
   * that, its retry finds no mark.
   */
  DeleteRangeRequest deletion() {
    return DeleteRangeRequest.newBuilder().setKey(key).setPrevKv(true).build();
  }

  /** Returns the state of the slot, given a response whose last result is about it. */
  SlotReading read(TxnResponse response) {
    return reading(response.getHeader(), lastGet(response).getKvsList());
  }

  /** Returns the state of the slot, given the response to a get of it. */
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

  /** Returns the state in which a {@link #deletion} has left the write. */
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
   * Names the lease: with {@code ignore_lease}, etcd fails for good if the key was just deleted.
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
