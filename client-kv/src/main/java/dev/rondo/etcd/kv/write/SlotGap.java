package dev.rondo.etcd.kv.write;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.internal.MalformedResponse;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.kv.range.KeyRanges;
import dev.rondo.etcd.wire.DeleteRangeRequest;
import dev.rondo.etcd.wire.DeleteRangeResponse;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.ResponseOp;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Keeps a transaction away from the slots of all connections. A delete of a range that has them
 * becomes one before and one after them. etcd would refuse it otherwise, or delete the slots.
 */
record SlotGap(KeyRange slots) {
  /**
   * Returns the transaction with the slots cut out of its deletes.
   *
   * @throws IllegalArgumentException if it puts a key among them
   */
  TxnRequest cut(TxnRequest txn) {
    return TxnRequest.newBuilder()
        .addAllCompare(txn.getCompareList())
        .addAllSuccess(cut(txn.getSuccessList()))
        .addAllFailure(cut(txn.getFailureList()))
        .build();
  }

  private List<RequestOp> cut(List<RequestOp> branch) {
    List<RequestOp> all = new ArrayList<>(branch.size());
    for (RequestOp op : branch) {
      if (op.hasRequestPut() && slots.contains(Wire.bytes(op.getRequestPut().getKey()))) {
        throw new IllegalArgumentException(
            "a key must not begin with the slotPrefix "
                + slots.start().utf8()
                + ", which is reserved for exactly-once writes");
      }
      switch (op.getRequestCase()) {
        case REQUEST_DELETE_RANGE ->
            parts(op.getRequestDeleteRange())
                .forEach(part -> all.add(op.toBuilder().setRequestDeleteRange(part).build()));
        case REQUEST_TXN -> all.add(op.toBuilder().setRequestTxn(cut(op.getRequestTxn())).build());
        default -> all.add(op);
      }
    }
    return all;
  }

  private List<DeleteRangeRequest> parts(DeleteRangeRequest delete) {
    Optional<KeyRange> range = KeyRanges.of(delete.getKey(), delete.getRangeEnd());
    if (range.isEmpty()) {
      return List.of(delete);
    }
    return KeyRanges.minus(range.get(), slots).stream()
        .map(
            part ->
                delete.toBuilder()
                    .setKey(Wire.bytes(part.start()))
                    .setRangeEnd(Wire.bytes(part.end()))
                    .build())
        .toList();
  }

  /**
   * Returns one result for each operation of {@code txn}, given the response to its cut form.
   * Further results are dropped.
   */
  TxnResponse join(TxnRequest txn, TxnResponse response) {
    Iterator<ResponseOp> results = response.getResponsesList().iterator();
    TxnResponse.Builder joined = response.toBuilder().clearResponses();
    for (RequestOp op : response.getSucceeded() ? txn.getSuccessList() : txn.getFailureList()) {
      joined.addResponses(
          switch (op.getRequestCase()) {
            case REQUEST_DELETE_RANGE -> join(parts(op.getRequestDeleteRange()).size(), results);
            case REQUEST_TXN ->
                ResponseOp.newBuilder()
                    .setResponseTxn(join(op.getRequestTxn(), next(results).getResponseTxn()))
                    .build();
            default -> next(results);
          });
    }
    return joined.build();
  }

  private static ResponseOp join(int deletes, Iterator<ResponseOp> results) {
    DeleteRangeResponse.Builder sum = DeleteRangeResponse.newBuilder();
    for (int i = 0; i < deletes; i++) {
      DeleteRangeResponse part = next(results).getResponseDeleteRange();
      sum.setHeader(part.getHeader())
          .setDeleted(sum.getDeleted() + part.getDeleted())
          .addAllPrevKvs(part.getPrevKvsList());
    }
    return ResponseOp.newBuilder().setResponseDeleteRange(sum).build();
  }

  private static ResponseOp next(Iterator<ResponseOp> results) {
    if (!results.hasNext()) {
      throw MalformedResponse.exception("txn", "the response to an operation is missing");
    }
    return results.next();
  }
}
