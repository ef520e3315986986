package dev.rondo.etcd.kv.write;

import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.MalformedResponse;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.wire.Compare;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import java.util.List;
import java.util.Optional;

/**
 * A transaction to which guards have been added, so that neither of its branches runs unless the
 * guards hold. If the original transaction has comparisons, the guarded one has one of two forms:
 *
 * <pre>
 * merged:  if (guards and comparisons) then-branch else { if (guards) else-branch }
 * wrapped: if (guards) { if (comparisons) then-branch else else-branch }
 * </pre>
 *
 * <p>The merged form is preferred because it nests fewer operations, and {@link NestedOperations}
 * may need extra requests. However, in the merged form the two branches share etcd's limit on the
 * number of operations, so large transactions use the wrapped form.
 *
 * @param gets the transaction with the guards, and with the changes that its gets need
 */
record GuardedTxn(CheckedGets gets, GuardForm form) {
  /**
   * How the guards were added. {@code NONE} means that there are no guards. {@code FLAT} is for a
   * transaction without comparisons, which needs no nesting. {@link GuardedTxn} describes the other
   * two forms.
   */
  enum GuardForm {
    NONE,
    FLAT,
    MERGED,
    WRAPPED
  }

  /**
   * Adds guards to a transaction.
   *
   * @param onRefusal the operations to run instead of either branch if a guard does not hold
   */
  static GuardedTxn of(
      List<Compare> guards, TxnRequest txn, List<RequestOp> onRefusal, Calls calls) {
    if (guards.isEmpty()) {
      return new GuardedTxn(CheckedGets.of(txn, calls), GuardForm.NONE);
    }
    if (txn.getCompareCount() == 0) {
      TxnRequest flat = when(guards, txn.getSuccessList(), onRefusal).build();
      return new GuardedTxn(CheckedGets.of(flat, calls), GuardForm.FLAT);
    }
    RequestOp otherwise = nested(when(guards, txn.getFailureList(), onRefusal).build());
    TxnRequest merged =
        when(guards, txn.getSuccessList(), List.of(otherwise))
            .addAllCompare(txn.getCompareList())
            .build();
    if (size(merged) > calls.writeSettings().maxTxnOps()) {
      TxnRequest wrapped = when(guards, List.of(nested(txn)), onRefusal).build();
      if (size(wrapped) < size(merged)) {
        return new GuardedTxn(CheckedGets.of(wrapped, calls), GuardForm.WRAPPED);
      }
    }
    return new GuardedTxn(CheckedGets.of(merged, calls), GuardForm.MERGED);
  }

  /** Returns the transaction to send. */
  TxnRequest request() {
    return gets.request();
  }

  /** Returns a copy of {@code rpc} for sending {@link #request}. */
  Rpc<TxnRequest, TxnResponse> examined(Rpc<TxnRequest, TxnResponse> rpc) {
    return rpc.examinedAs(request -> gets.examined());
  }

  private static TxnRequest.Builder when(
      List<Compare> guards, List<RequestOp> success, List<RequestOp> failure) {
    return TxnRequest.newBuilder()
        .addAllCompare(guards)
        .addAllSuccess(success)
        .addAllFailure(failure);
  }

  private static RequestOp nested(TxnRequest txn) {
    return RequestOp.newBuilder().setRequestTxn(txn).build();
  }

  /**
   * Returns the size of a transaction as etcd counts it for {@code --max-txn-ops}: the length of
   * the longest list (comparisons, then-branch or else-branch), plus the size of the largest nested
   * transaction.
   */
  static int size(TxnRequest txn) {
    int operations = Math.max(txn.getSuccessCount(), txn.getFailureCount());
    int nested = Math.max(nestedSize(txn.getSuccessList()), nestedSize(txn.getFailureList()));
    return Math.max(txn.getCompareCount(), operations) + nested;
  }

  private static int nestedSize(List<RequestOp> branch) {
    int largest = 0;
    for (RequestOp op : branch) {
      if (op.hasRequestTxn()) {
        largest = Math.max(largest, size(op.getRequestTxn()));
      }
    }
    return largest;
  }

  /**
   * Converts the response to the guarded transaction into the response that etcd would have sent
   * for the original transaction. Returns empty if a guard did not hold.
   */
  Optional<TxnResponse> withoutGuards(TxnResponse received) {
    TxnResponse response = gets.unnest(received);
    if (response.getSucceeded() || form == GuardForm.NONE) {
      return Optional.of(form == GuardForm.WRAPPED ? nestedIn(response) : response);
    }
    return Optional.of(lastCheck(response))
        .filter(TxnResponse::getSucceeded)
        .map(otherwise -> otherwise.toBuilder().setSucceeded(false).build());
  }

  /**
   * Given a response whose comparisons failed, returns the response to the transaction that
   * compared only the guards. In the merged form, that is the nested transaction. If a guard did
   * not hold, the returned response contains the results of {@code onRefusal}.
   */
  TxnResponse lastCheck(TxnResponse response) {
    return form == GuardForm.MERGED ? nestedIn(response) : response;
  }

  /**
   * Returns the response to the nested transaction. It gets the outer response's header, because
   * etcd leaves the nested header empty.
   */
  private static TxnResponse nestedIn(TxnResponse outer) {
    if (outer.getResponsesCount() == 0 || !outer.getResponses(0).hasResponseTxn()) {
      throw MalformedResponse.exception("txn", "the response to a nested transaction is missing");
    }
    return outer.getResponses(0).getResponseTxn().toBuilder().setHeader(outer.getHeader()).build();
  }
}
