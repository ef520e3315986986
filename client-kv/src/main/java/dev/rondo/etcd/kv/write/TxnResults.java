package dev.rondo.etcd.kv.write;

import dev.rondo.etcd.balancer.internal.MalformedResponse;
import dev.rondo.etcd.wire.DeleteRangeResponse;
import dev.rondo.etcd.wire.PutResponse;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.ResponseOp;
import dev.rondo.etcd.wire.TxnResponse;

/** Returns the result of one operation of a transaction as the response to a call of its own. */
public final class TxnResults {
  private TxnResults() {}

  public static RangeResponse get(TxnResponse txn, int index) {
    RangeResponse get =
        result(txn, index, ResponseOp.ResponseCase.RESPONSE_RANGE).getResponseRange();
    return get.toBuilder().setHeader(header(txn, get.getHeader())).build();
  }

  public static PutResponse put(TxnResponse txn, int index) {
    PutResponse put = result(txn, index, ResponseOp.ResponseCase.RESPONSE_PUT).getResponsePut();
    return put.toBuilder().setHeader(header(txn, put.getHeader())).build();
  }

  public static DeleteRangeResponse delete(TxnResponse txn, int index) {
    DeleteRangeResponse delete =
        result(txn, index, ResponseOp.ResponseCase.RESPONSE_DELETE_RANGE).getResponseDeleteRange();
    return delete.toBuilder().setHeader(header(txn, delete.getHeader())).build();
  }

  private static ResponseOp result(TxnResponse txn, int index, ResponseOp.ResponseCase type) {
    if (index >= txn.getResponsesCount() || txn.getResponses(index).getResponseCase() != type) {
      throw MalformedResponse.exception("txn", "the response to an operation is missing");
    }
    return txn.getResponses(index);
  }

  /** In the headers inside a transaction's response, etcd sets only the revision. */
  private static ResponseHeader header(TxnResponse txn, ResponseHeader inner) {
    ResponseHeader outer = txn.getHeader();
    return inner.getRevision() == 0 || inner.getRevision() == outer.getRevision()
        ? outer
        : outer.toBuilder().setRevision(inner.getRevision()).build();
  }
}
