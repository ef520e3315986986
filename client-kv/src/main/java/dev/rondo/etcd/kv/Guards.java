package dev.rondo.etcd.kv;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.wire.Compare;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Comparisons that must hold for every write of a client. Their keys have the prefix of the
 * namespace in which they were given, so that a nested namespace does not change them.
 *
 * @param hasFailed whether a write was refused because of these comparisons
 */
record Guards(List<Compare> compares, AtomicBoolean hasFailed) {
  static final Guards NONE = new Guards(List.of(), new AtomicBoolean());

  boolean isEmpty() {
    return compares.isEmpty();
  }

  Guards and(List<Compare> more) {
    List<Compare> all = new ArrayList<>(compares);
    all.addAll(more);
    return new Guards(List.copyOf(all), new AtomicBoolean());
  }

  /**
   * Adds the guards to a transaction. If that has comparisons of its own, its other branch becomes
   * a nested transaction with the same guards, which shows whether they held.
   */
  TxnRequest addTo(TxnRequest txn) {
    TxnRequest.Builder guarded =
        TxnRequest.newBuilder()
            .addAllCompare(compares)
            .addAllCompare(txn.getCompareList())
            .addAllSuccess(txn.getSuccessList());
    if (txn.getCompareCount() > 0) {
      TxnRequest otherwise =
          TxnRequest.newBuilder()
              .addAllCompare(compares)
              .addAllSuccess(txn.getFailureList())
              .build();
      guarded.addFailure(RequestOp.newBuilder().setRequestTxn(otherwise));
    }
    return guarded.build();
  }

  /**
   * Returns what the server would have responded to the transaction without guards.
   *
   * @throws EtcdException with code {@code GUARD_FAILED} if a guard did not hold
   */
  TxnResponse removeFrom(TxnResponse response) {
    if (response.getSucceeded()) {
      return response;
    }
    TxnResponse otherwise =
        response.getResponsesCount() == 0
            ? TxnResponse.getDefaultInstance()
            : response.getResponses(0).getResponseTxn();
    if (!otherwise.getSucceeded()) {
      hasFailed.set(true);
      throw EtcdException.of(
          Code.GUARD_FAILED,
          WriteOutcome.NOT_APPLIED,
          "txn",
          "a guard of the client does not hold",
          null);
    }
    return response.toBuilder()
        .clearResponses()
        .addAllResponses(otherwise.getResponsesList())
        .build();
  }
}
