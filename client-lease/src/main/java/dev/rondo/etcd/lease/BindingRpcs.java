package dev.rondo.etcd.lease;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.wire.Compare;
import dev.rondo.etcd.wire.DeleteRangeRequest;
import dev.rondo.etcd.wire.KeyValue;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The requests for the keys of a {@link RegrantingLease}. All are idempotent, provided that there
 * is only one at a time for each key.
 */
final class BindingRpcs {
  static final String OPERATION = "lease bind";
  static final String UNBIND = "lease unbind";

  /**
   * What a request has left or found.
   *
   * @param state {@code PENDING} if the key does not exist, or has an outdated value
   * @param revision the mod revision of a key that is {@code BOUND}
   * @param value the value of a key that is {@code BOUND}, if it was read
   */
  record StoredKey(BoundKey.State state, long revision, @Nullable Bytes value) {
    static final StoredKey MISSING = new StoredKey(BoundKey.State.PENDING, 0, null);
    static final StoredKey TAKEN = new StoredKey(BoundKey.State.TAKEN, 0, null);

    static StoredKey bound(long revision) {
      return new StoredKey(BoundKey.State.BOUND, revision, null);
    }
  }

  private BindingRpcs() {}

  /** Returns the failure of a bind or an unbind whose outcome is unknown. */
  static EtcdException failure(Code code, String detail, @Nullable Throwable cause) {
    return EtcdException.of(code, WriteOutcome.UNKNOWN, OPERATION, detail, cause);
  }

  /** Returns the failure of what waits for a lease that was closed. */
  static EtcdException closed() {
    return failure(Code.CLOSED, "the lease was closed", null);
  }

  /** Puts the key, and overwrites what is there. */
  static CompletableFuture<StoredKey> put(Calls calls, LeaseId id, Bytes key, Bytes value) {
    return calls.call(
        Rpcs.Kv.REPEATABLE_PUT.named(OPERATION),
        put(id, key, value),
        answer -> StoredKey.bound(answer.getHeader().getRevision()));
  }

  private static PutRequest put(LeaseId id, Bytes key, Bytes value) {
    return PutRequest.newBuilder()
        .setKey(Wire.bytes(key))
        .setValue(Wire.bytes(value))
        .setLease(id.value())
        .build();
  }

  /** Puts the key unless it exists and does not belong to this lease. */
  static CompletableFuture<StoredKey> restore(Calls calls, LeaseId id, Bytes key, Bytes value) {
    RequestOp put = RequestOp.newBuilder().setRequestPut(put(id, key, value)).build();
    TxnRequest ifAbsent = TxnRequest.newBuilder().addCompare(absent(key)).addSuccess(put).build();
    TxnRequest unlessTaken =
        TxnRequest.newBuilder()
            .addCompare(isUnder(id, key))
            .addSuccess(put)
            .addFailure(RequestOp.newBuilder().setRequestTxn(ifAbsent))
            .build();
    return calls.call(Rpcs.Kv.REPEATABLE_TXN.named(OPERATION), unlessTaken, BindingRpcs::restored);
  }

  private static StoredKey restored(TxnResponse answer) {
    boolean isPut =
        answer.getSucceeded()
            || (answer.getResponsesCount() == 1
                && answer.getResponses(0).getResponseTxn().getSucceeded());
    return isPut ? StoredKey.bound(answer.getHeader().getRevision()) : StoredKey.TAKEN;
  }

  /**
   * Reads the key through a quorum.
   *
   * @param known the last known mod revision. An older key was restored from a backup.
   */
  static CompletableFuture<StoredKey> check(Calls calls, LeaseId id, Bytes key, long known) {
    return calls.call(
        Rpcs.Kv.GET.named(OPERATION),
        // With its value, because etcd 3.7 leaves out the lease as well if only keys are requested.
        RangeRequest.newBuilder().setKey(Wire.bytes(key)).build(),
        answer ->
            answer.getKvsCount() == 0 ? StoredKey.MISSING : found(answer.getKvs(0), id, known));
  }

  private static StoredKey found(KeyValue stored, LeaseId id, long known) {
    if (stored.getLease() != id.value()) {
      return StoredKey.TAKEN;
    }
    return stored.getModRevision() < known
        ? StoredKey.MISSING
        : new StoredKey(
            BoundKey.State.BOUND, stored.getModRevision(), Wire.bytes(stored.getValue()));
  }

  /** Deletes the key if it belongs to this lease. */
  static CompletableFuture<StoredKey> delete(Calls calls, LeaseId id, Bytes key) {
    DeleteRangeRequest delete = DeleteRangeRequest.newBuilder().setKey(Wire.bytes(key)).build();
    TxnRequest ifOurs =
        TxnRequest.newBuilder()
            .addCompare(isUnder(id, key))
            .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(delete))
            .build();
    return calls.call(Rpcs.Kv.REPEATABLE_TXN.named(UNBIND), ifOurs, answer -> StoredKey.MISSING);
  }

  private static Compare isUnder(LeaseId id, Bytes key) {
    return equal(key).setTarget(Compare.CompareTarget.LEASE).setLease(id.value()).build();
  }

  private static Compare absent(Bytes key) {
    return equal(key).setTarget(Compare.CompareTarget.VERSION).setVersion(0).build();
  }

  private static Compare.Builder equal(Bytes key) {
    ByteString bytes = Wire.bytes(key);
    return Compare.newBuilder().setKey(bytes).setResult(Compare.CompareResult.EQUAL);
  }
}
