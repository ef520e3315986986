package dev.rondo.etcd.kv;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.MalformedResponse;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import java.util.List;

/**
 * A transaction that runs either of its branches only if the guards hold. It has one of two forms:
 *
 * <pre>
 * merged:  if (guards and comparisons) then-branch else { if (guards) else-branch }
 * wrapped: if (guards) { if (comparisons) then-branch else else-branch }
 * </pre>
 *
 * <p>The merged form is preferred, because etcd overlooks nested puts in places: older versions in
 * the quota, and the gRPC proxy in its cache. But its branches share etcd's limit of operations, so
 * large transactions are wrapped.
 */
record GuardedTxn(Guards guards, TxnRequest request, boolean isWrapped) {
  /** The default of etcd's {@code --max-txn-ops}. A server does not report its own. */
  private static final int MAX_SIZE = 128;

  static GuardedTxn of(Guards guards, TxnRequest txn) {
    TxnRequest merged = merged(guards, txn);
    if (size(merged) > MAX_SIZE) {
      TxnRequest wrapped = when(guards).addSuccess(nested(txn)).build();
      if (size(wrapped) < size(merged)) {
        return new GuardedTxn(guards, wrapped, true);
      }
    }
    return new GuardedTxn(guards, merged, false);
  }

  private static TxnRequest merged(Guards guards, TxnRequest txn) {
    TxnRequest.Builder merged =
        when(guards).addAllCompare(txn.getCompareList()).addAllSuccess(txn.getSuccessList());
    if (txn.getCompareCount() > 0) {
      merged.addFailure(nested(when(guards).addAllSuccess(txn.getFailureList()).build()));
    }
    return merged.build();
  }

  private static TxnRequest.Builder when(Guards guards) {
    return TxnRequest.newBuilder().addAllCompare(guards.compares());
  }

  private static RequestOp nested(TxnRequest txn) {
    return RequestOp.newBuilder().setRequestTxn(txn).build();
  }

  /**
   * Returns what etcd limits: the longest of the three lists plus the largest nested transaction.
   */
  private static int size(TxnRequest txn) {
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
   * Returns what the server would have responded to the transaction without guards.
   *
   * @throws EtcdException with code {@code GUARD_FAILED} if a guard did not hold
   */
  TxnResponse withoutGuards(TxnResponse response) {
    if (isWrapped) {
      requireGuards(response.getSucceeded());
      return nestedIn(response);
    }
    if (response.getSucceeded()) {
      return response;
    }
    requireGuards(request.getFailureCount() > 0); // otherwise only the guards were compared
    TxnResponse otherwise = nestedIn(response);
    requireGuards(otherwise.getSucceeded());
    return otherwise.toBuilder().setSucceeded(false).build();
  }

  /** Returns the nested response with the outer header, because etcd leaves its own empty. */
  private static TxnResponse nestedIn(TxnResponse outer) {
    if (outer.getResponsesCount() == 0 || !outer.getResponses(0).hasResponseTxn()) {
      throw MalformedResponse.exception("txn", "the response to a nested transaction is missing");
    }
    return outer.getResponses(0).getResponseTxn().toBuilder().setHeader(outer.getHeader()).build();
  }

  private void requireGuards(boolean haveHeld) {
    if (!haveHeld) {
      guards.hasFailed().set(true);
      throw EtcdException.of(
          Code.GUARD_FAILED,
          WriteOutcome.NOT_APPLIED,
          "txn",
          "a guard of the client does not hold",
          null);
    }
  }
}
