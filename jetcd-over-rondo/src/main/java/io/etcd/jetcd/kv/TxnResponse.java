package io.etcd.jetcd.kv;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.impl.AbstractResponse;
import java.util.ArrayList;
import java.util.List;

/** The response to {@code Txn.commit}. */
public class TxnResponse extends AbstractResponse<io.etcd.jetcd.api.TxnResponse> {
  private final List<GetResponse> gets = new ArrayList<>();
  private final List<PutResponse> puts = new ArrayList<>();
  private final List<DeleteResponse> deletes = new ArrayList<>();
  private final List<TxnResponse> transactions = new ArrayList<>();

  /** Wraps a message whose keys begin with {@code namespace}. */
  public TxnResponse(io.etcd.jetcd.api.TxnResponse message, ByteSequence namespace) {
    super(message, message.getHeader());
    for (ResponseOp op : message.getResponsesList()) {
      switch (op.getResponseCase()) {
        case RESPONSE_RANGE -> gets.add(new GetResponse(op.getResponseRange(), namespace));
        case RESPONSE_PUT -> puts.add(new PutResponse(op.getResponsePut(), namespace));
        case RESPONSE_DELETE_RANGE ->
            deletes.add(new DeleteResponse(op.getResponseDeleteRange(), namespace));
        case RESPONSE_TXN -> transactions.add(new TxnResponse(op.getResponseTxn(), namespace));
        case RESPONSE_NOT_SET -> {}
      }
    }
  }

  /** Returns whether all comparisons were true. */
  public boolean isSucceeded() {
    return getResponse().getSucceeded();
  }

  /** Returns the responses to the gets of the branch that ran, in their order. */
  public List<GetResponse> getGetResponses() {
    return gets;
  }

  /** Returns the responses to the puts of the branch that ran, in their order. */
  public List<PutResponse> getPutResponses() {
    return puts;
  }

  /** Returns the responses to the deletes of the branch that ran, in their order. */
  public List<DeleteResponse> getDeleteResponses() {
    return deletes;
  }

  /** Returns the responses to the transactions of the branch that ran, in their order. */
  public List<TxnResponse> getTxnResponses() {
    return transactions;
  }
}
