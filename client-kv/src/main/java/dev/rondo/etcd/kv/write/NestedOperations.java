package dev.rondo.etcd.kv.write;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.kv.write.GuardedTxn.GuardForm;
import dev.rondo.etcd.wire.Compare;
import dev.rondo.etcd.wire.DeleteRangeRequest;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.TxnRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Works around two problems that arise when guards, slots or {@link CheckedGets} move the
 * application's operations into a nested transaction. Older etcd versions check neither permissions
 * nor the storage quota for nested operations, so {@link #check} runs those checks before the
 * write. And {@code etcd grpc-proxy} keeps the old values of nested writes in its cache, so {@code
 * invalidate} evicts them after the write.
 *
 * @param txn the transaction before the guards were added
 * @param guarded the transaction that is sent
 */
record NestedOperations(TxnRequest txn, GuardedTxn guarded) {
  private static final CompletableFuture<Boolean> NOTHING = CompletableFuture.completedFuture(true);

  /** A read or write of a key or range, which is what etcd checks for each operation. */
  private record KeyAccess(RequestOp.RequestCase kind, ByteString key, ByteString end) {}

  /** Returns true if the write needs neither a check before it nor a cache eviction after it. */
  boolean needNoExtraCalls() {
    return unchecked().isEmpty() && uncompared(true).isEmpty() && uncompared(false).isEmpty();
  }

  /**
   * Makes etcd check the nested operations without executing them. The future fails if etcd would
   * reject the original transaction. The operations are sent in the else-branch of a transaction
   * without comparisons. That branch never runs, but etcd always checks both branches.
   */
  CompletableFuture<?> check(WriteOperation<?> caller) {
    // An error should list the permissions for the whole transaction, not only for the check.
    var rpc = WriteSlot.rpc(caller.operation()).examinedAs(check -> txn);
    CompletableFuture<Boolean> checks = NOTHING;
    for (List<RequestOp> ops : unchecked()) {
      TxnRequest check =
          TxnRequest.newBuilder()
              .addAllFailure(ops.stream().map(NestedOperations::linearizable).toList())
              .build();
      checks =
          checks.thenCompose(
              allowed -> caller.step(caller.calls().call(rpc, check, response -> true)));
    }
    return checks;
  }

  /** Returns the lists of operations that etcd does not check in the guarded transaction. */
  private List<List<RequestOp>> unchecked() {
    List<List<RequestOp>> gets = guarded.gets().needPermissionCheck();
    return gets.isEmpty()
        ? nestedByGuards()
        : Stream.concat(nestedByGuards().stream(), gets.stream()).toList();
  }

  private List<List<RequestOp>> nestedByGuards() {
    if (guarded.form() == GuardForm.WRAPPED) {
      return Stream.of(comparedKeys(), txn.getSuccessList(), txn.getFailureList())
          .filter(ops -> !ops.isEmpty())
          .toList();
    }
    if (guarded.form() == GuardForm.NONE || txn.getFailureCount() == 0) {
      return List.of();
    }
    Set<KeyAccess> checked = new HashSet<>();
    accesses(comparedKeys()).forEach(checked::add);
    accesses(txn.getSuccessList()).forEach(checked::add);
    return accesses(txn.getFailureList()).allMatch(checked::contains)
        ? List.of()
        : List.of(txn.getFailureList());
  }

  private List<RequestOp> comparedKeys() {
    return txn.getCompareList().stream()
        .map(
            each -> RangeRequest.newBuilder().setKey(each.getKey()).setRangeEnd(each.getRangeEnd()))
        .map(get -> RequestOp.newBuilder().setRequestRange(get).build())
        .toList();
  }

  /**
   * Turns a serializable get into a linearizable one. If a check consisted only of serializable
   * gets, a single member would answer it from its local data, which may be at an old revision.
   */
  private static RequestOp linearizable(RequestOp op) {
    return op.getRequestRange().getSerializable()
        ? op.toBuilder()
            .setRequestRange(op.getRequestRange().toBuilder().setSerializable(false))
            .build()
        : op;
  }

  /**
   * Returns the reads and writes that {@code ops} make. Skips transactions that the application
   * itself has nested, because etcd would treat those in the same way without guards.
   */
  private static Stream<KeyAccess> accesses(List<RequestOp> ops) {
    return ops.stream().flatMap(NestedOperations::accesses);
  }

  private static Stream<KeyAccess> accesses(RequestOp op) {
    RangeRequest get = op.getRequestRange();
    PutRequest put = op.getRequestPut();
    DeleteRangeRequest delete = op.getRequestDeleteRange();
    return switch (op.getRequestCase()) {
      case REQUEST_RANGE -> accesses(op, get.getKey(), get.getRangeEnd(), false);
      case REQUEST_PUT -> accesses(op, put.getKey(), ByteString.EMPTY, put.getPrevKv());
      case REQUEST_DELETE_RANGE ->
          accesses(op, delete.getKey(), delete.getRangeEnd(), delete.getPrevKv());
      case REQUEST_TXN, REQUEST_NOT_SET -> Stream.empty();
    };
  }

  private static Stream<KeyAccess> accesses(
      RequestOp op, ByteString key, ByteString end, boolean alsoReads) {
    KeyAccess own = new KeyAccess(op.getRequestCase(), key, end);
    return alsoReads
        ? Stream.of(own, new KeyAccess(RequestOp.RequestCase.REQUEST_RANGE, key, end))
        : Stream.of(own);
  }

  /**
   * Makes a caching proxy evict the keys that the executed branch has written, if that branch was
   * nested.
   */
  CompletableFuture<?> invalidate(WriteOperation<?> caller, boolean succeeded) {
    return invalidate(caller, uncompared(succeeded));
  }

  /**
   * Returns the writes in a branch whose keys a proxy does not evict by itself: the writes that are
   * nested, and whose keys the outer transaction does not compare.
   */
  private List<RequestOp> uncompared(boolean succeeded) {
    GuardForm form = guarded.form();
    if (form != GuardForm.WRAPPED && (form != GuardForm.MERGED || succeeded)) {
      return List.of();
    }
    List<RequestOp> branch = succeeded ? txn.getSuccessList() : txn.getFailureList();
    return branch.stream()
        .filter(op -> written(op).anyMatch(key -> form == GuardForm.WRAPPED || !isCompared(key)))
        .toList();
  }

  private boolean isCompared(Compare key) {
    return txn.getCompareList().stream()
        .anyMatch(
            each ->
                each.getKey().equals(key.getKey()) && each.getRangeEnd().equals(key.getRangeEnd()));
  }

  /**
   * Makes a caching proxy evict the keys that {@code ops} have written. It does so by sending a
   * transaction that compares those keys, because the proxy evicts every key that a transaction
   * compares. The write has already been applied, so the returned future never fails.
   */
  static CompletableFuture<?> invalidate(WriteOperation<?> caller, List<RequestOp> ops) {
    if (ops.isEmpty()) {
      return NOTHING;
    }
    List<Compare> keys = ops.stream().flatMap(NestedOperations::written).toList();
    return keys.isEmpty()
        ? NOTHING
        : caller
            .calls()
            .call(
                Rpcs.Kv.LOCAL_TXN,
                TxnRequest.newBuilder().addAllCompare(keys).build(),
                response -> true)
            .exceptionally(failure -> false);
  }

  /** Returns a comparison of the keys that {@code op} writes, if it is a put or a delete. */
  private static Stream<Compare> written(RequestOp op) {
    return accesses(op)
        .filter(access -> access.kind() != RequestOp.RequestCase.REQUEST_RANGE)
        .map(access -> Compare.newBuilder().setKey(access.key()).setRangeEnd(access.end()).build());
  }
}
