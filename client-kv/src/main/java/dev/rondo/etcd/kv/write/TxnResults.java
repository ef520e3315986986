package dev.rondo.etcd.kv.write;

import dev.rondo.etcd.balancer.internal.MalformedResponse;
import dev.rondo.etcd.wire.DeleteRangeResponse;
import dev.rondo.etcd.wire.PutResponse;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.ResponseOp;
import dev.rondo.etcd.wire.TxnResponse;

/**
 * Extracts the result of one operation from a transaction's response, and converts it to the
 * response that the operation would have received as a separate call.
 */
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

  /**
   * Returns a complete header for one operation of a transaction. etcd sets only the revision in
   * the headers of individual operations, so the other fields come from the transaction's header.
   */
  private static ResponseHeader header(TxnResponse txn, ResponseHeader inner) {
    ResponseHeader outer = txn.getHeader();
    return inner.getRevision() == 0 || inner.getRevision() == outer.getRevision()
        ? outer
        : outer.toBuilder().setRevision(inner.getRevision()).build();
  }

  /** Returns the response that a transaction with only this put would have had. */
  static TxnResponse of(PutResponse put) {
    return of(put.getHeader(), ResponseOp.newBuilder().setResponsePut(put));
  }

  /** Returns the response that a transaction with only this delete would have had. */
  static TxnResponse of(DeleteRangeResponse delete) {
    return of(delete.getHeader(), ResponseOp.newBuilder().setResponseDeleteRange(delete));
  }

  private static TxnResponse of(ResponseHeader header, ResponseOp.Builder only) {
    return TxnResponse.newBuilder().setHeader(header).setSucceeded(true).addResponses(only).build();
  }
}
