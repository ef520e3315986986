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
 * Keeps the writes of a transaction out of the slot prefix, which protects the slots of all
 * connections that use that prefix. A range delete that covers the prefix is split into one delete
 * before the prefix and one after it. Otherwise etcd would reject the transaction, because it also
 * puts a slot, or would delete the slots.
 */
record SlotGap(KeyRange slots) {
  /**
   * Returns a copy of the transaction whose deletes exclude the slot prefix.
   *
   * @throws IllegalArgumentException if the transaction puts a key under the slot prefix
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
   * Converts the response to {@code cut(txn)} into a response with one result for each operation of
   * {@code txn}, by merging the results of split deletes. Drops any additional results, such as
   * that of the slot's put.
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
