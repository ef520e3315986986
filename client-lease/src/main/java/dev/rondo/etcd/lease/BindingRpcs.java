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
 * The requests that write, check and delete the bound keys of a {@link RegrantingLease}. All of
 * them are idempotent, provided that only one request per key is in flight at a time.
 */
final class BindingRpcs {
  static final String OPERATION = "lease bind";
  static final String UNBIND = "lease unbind";

  /**
   * The state of a key in etcd after a request has written, read or deleted it.
   *
   * @param state {@code PENDING} if the key does not exist, or has an outdated value
   * @param revision the key's mod revision, if the state is {@code BOUND}
   * @param value the key's value, if the state is {@code BOUND} and the request was a read
   */
  record StoredKey(BoundKey.State state, long revision, @Nullable Bytes value) {
    static final StoredKey MISSING = new StoredKey(BoundKey.State.PENDING, 0, null);
    static final StoredKey TAKEN = new StoredKey(BoundKey.State.TAKEN, 0, null);

    static StoredKey bound(long revision) {
      return new StoredKey(BoundKey.State.BOUND, revision, null);
    }
  }

  private BindingRpcs() {}

  /** Returns the exception for a bind or an unbind that has failed with an unknown outcome. */
  static EtcdException failure(Code code, String detail, @Nullable Throwable cause) {
    return EtcdException.of(code, WriteOutcome.UNKNOWN, OPERATION, detail, cause);
  }

  /**
   * Returns the exception for an operation that was waiting, or is started, when its lease is
   * closed.
   */
  static EtcdException closed() {
    return failure(Code.CLOSED, "the lease was closed; use a new lease", null);
  }

  /** Puts the key with this lease, overwriting any existing value. */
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

  /**
   * Puts the key only if it is missing or is attached to this lease, so that another owner's key is
   * not overwritten.
   */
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
   * Finds out the state of the key with a linearizable read.
   *
   * @param known the key's last known mod revision. A lower revision means that etcd was restored
   *     from a backup, and the key then counts as missing.
   */
  static CompletableFuture<StoredKey> check(Calls calls, LeaseId id, Bytes key, long known) {
    return calls.call(
        Rpcs.Kv.GET.named(OPERATION),
        // Not a keys-only read, because etcd 3.7 then omits the lease ID along with the value.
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

  /** Deletes the key if it is attached to this lease. */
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
