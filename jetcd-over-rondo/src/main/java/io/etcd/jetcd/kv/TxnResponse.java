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

  /**
   * Wraps the protobuf message, and removes the prefix {@code namespace} from the keys that this
   * response returns.
   */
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

  /**
   * Returns whether all conditions were true, so that the {@code Then} branch ran instead of the
   * {@code Else} branch.
   */
  public boolean isSucceeded() {
    return getResponse().getSucceeded();
  }

  /** Returns the responses to the gets in the branch that ran, in order. */
  public List<GetResponse> getGetResponses() {
    return gets;
  }

  /** Returns the responses to the puts in the branch that ran, in order. */
  public List<PutResponse> getPutResponses() {
    return puts;
  }

  /** Returns the responses to the deletes in the branch that ran, in order. */
  public List<DeleteResponse> getDeleteResponses() {
    return deletes;
  }

  /** Returns the responses to the nested transactions in the branch that ran, in order. */
  public List<TxnResponse> getTxnResponses() {
    return transactions;
  }
}
