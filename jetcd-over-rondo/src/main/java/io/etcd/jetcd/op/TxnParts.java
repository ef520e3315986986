package io.etcd.jetcd.op;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.api.TxnRequest;
import java.util.List;

/** The conditions and the two branches of a transaction. */
record TxnParts(List<Cmp> conditions, List<Op> success, List<Op> failure) {
  TxnRequest message(ByteSequence namespace) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    conditions.forEach(condition -> txn.addCompare(condition.message(namespace)));
    success.forEach(op -> txn.addSuccess(op.message(namespace)));
    failure.forEach(op -> txn.addFailure(op.message(namespace)));
    return txn.build();
  }
}
