package dev.rondo.etcd.kv.write;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.AmbiguousErrors;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.MalformedResponse;
import dev.rondo.etcd.wire.Compare;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A writing transaction whose gets cannot make the members diverge.
 *
 * <p>Before etcd 3.7, only the member that answers a transaction checks the gets at its top level.
 * If that member rejects a get, the other members still apply the writes. However, all members
 * check comparisons and nested transactions. So a get that could be rejected is changed as follows:
 *
 * <ul>
 *   <li>A get at a revision moves into a nested transaction.
 *   <li>If the client has credentials, a get of one key is accompanied by a comparison of that key,
 *       which needs the same permission and is always true.
 *   <li>If the client has credentials, a get of a range moves into a nested transaction, because a
 *       comparison would make every member load the whole range, whatever the get's limit. Old etcd
 *       versions check no permissions there, so {@link NestedOperations} checks them first.
 * </ul>
 *
 * @param original the transaction before these changes
 * @param request the transaction to send
 * @param needPermissionCheck for each branch that has any, the gets whose permissions must be
 *     checked before the write
 * @param areCheckedByEtcd whether all members are known to run etcd 3.7 or newer
 */
record CheckedGets(
    TxnRequest original,
    TxnRequest request,
    List<List<RequestOp>> needPermissionCheck,
    boolean areCheckedByEtcd) {
  static CheckedGets of(TxnRequest txn, Calls calls) {
    if (calls.isAtLeastEtcd37()) {
      return new CheckedGets(txn, txn, List.of(), true);
    }
    if (!calls.hasCredentials()) {
      return new CheckedGets(txn, nest(txn, get -> get.getRevision() != 0), List.of(), false);
    }
    TxnRequest compared = compare(txn, get -> get.getRangeEnd().isEmpty());
    boolean hasRoom =
        GuardedTxn.size(nestUncheckedGets(compared)) <= calls.writeSettings().maxTxnOps();
    TxnRequest chosen = hasRoom ? compared : txn;
    // A contender reads its queue only to find its place, and a free lock must cost one request.
    return new CheckedGets(
        txn,
        nestUncheckedGets(chosen),
        calls.settings().isQueueUpdate() ? List.of() : uncomparedGets(chosen),
        false);
  }

  private static List<List<RequestOp>> uncomparedGets(TxnRequest txn) {
    Predicate<RequestOp> isUncompared =
        op -> op.hasRequestRange() && !AmbiguousErrors.isCompared(op.getRequestRange(), txn);
    return Stream.of(txn.getSuccessList(), txn.getFailureList())
        .map(branch -> branch.stream().filter(isUncompared).toList())
        .filter(gets -> !gets.isEmpty())
        .distinct()
        .toList();
  }

  private static TxnRequest nestUncheckedGets(TxnRequest txn) {
    return nest(txn, get -> get.getRevision() != 0 || !AmbiguousErrors.isCompared(get, txn));
  }

  /** Adds a comparison that is always true for each selected get that has no comparison yet. */
  private static TxnRequest compare(TxnRequest txn, Predicate<RangeRequest> isSelected) {
    return txn.toBuilder()
        .addAllCompare(
            AmbiguousErrors.gets(txn)
                .filter(get -> isSelected.test(get) && !AmbiguousErrors.isCompared(get, txn))
                .map(get -> alwaysTrue(get.getKey(), get.getRangeEnd()))
                .distinct()
                .toList())
        .build();
  }

  /** Returns a comparison whose only effect is that all members check the read permission. */
  static Compare alwaysTrue(ByteString key, ByteString end) {
    return Compare.newBuilder()
        .setKey(key)
        .setRangeEnd(end)
        .setResult(Compare.CompareResult.GREATER)
        .setVersion(-1)
        .build();
  }

  private static TxnRequest nest(TxnRequest txn, Predicate<RangeRequest> isSelected) {
    return TxnRequest.newBuilder()
        .addAllCompare(txn.getCompareList())
        .addAllSuccess(nest(txn.getSuccessList(), isSelected))
        .addAllFailure(nest(txn.getFailureList(), isSelected))
        .build();
  }

  private static List<RequestOp> nest(List<RequestOp> branch, Predicate<RangeRequest> isSelected) {
    return branch.stream()
        .map(
            op ->
                op.hasRequestRange() && isSelected.test(op.getRequestRange())
                    ? RequestOp.newBuilder()
                        .setRequestTxn(TxnRequest.newBuilder().addSuccess(op))
                        .build()
                    : op)
        .toList();
  }

  /** Returns whether {@link #request} exceeds etcd's limit on operations, unlike the original. */
  boolean hasOutgrown(int maxSize) {
    return GuardedTxn.size(request) > maxSize && GuardedTxn.size(original) <= maxSize;
  }

  /** Returns the exception for a transaction that {@link #hasOutgrown} the limit. */
  static EtcdException noRoom(String operation) {
    return EtcdException.of(
        Code.TOO_MANY_OPS,
        WriteOutcome.NOT_APPLIED,
        operation,
        "transaction not sent: before etcd 3.7, a get in a transaction that writes needs one more"
            + " operation to be safe, and maxTxnOps leaves no room for it. Remove one operation, or"
            + " make the gets in a separate call",
        null);
  }

  /**
   * Returns the form of the request by which {@link AmbiguousErrors} should interpret an error. If
   * all members check the gets, every get is as safe as a get with a comparison.
   */
  TxnRequest examined() {
    return areCheckedByEtcd ? compare(request, get -> true) : request;
  }

  /** Converts the response to {@link #request} into the response to the original transaction. */
  TxnResponse unnest(TxnResponse response) {
    List<RequestOp> asked = branch(original, response);
    List<RequestOp> sent = branch(request, response);
    TxnResponse unnested = response;
    for (int i = 0; i < Math.min(asked.size(), response.getResponsesCount()); i++) {
      if (asked.get(i).hasRequestRange() && sent.get(i).hasRequestTxn()) {
        TxnResponse nested = response.getResponses(i).getResponseTxn();
        if (nested.getResponsesCount() == 0) {
          throw MalformedResponse.exception("txn", "the response to a get is missing");
        }
        unnested = unnested.toBuilder().setResponses(i, nested.getResponses(0)).build();
      }
    }
    return unnested;
  }

  private static List<RequestOp> branch(TxnRequest txn, TxnResponse response) {
    return response.getSucceeded() ? txn.getSuccessList() : txn.getFailureList();
  }
}
