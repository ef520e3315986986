package dev.rondo.etcd.kv.batch;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.kv.range.KeyRanges;
import dev.rondo.etcd.kv.write.TxnResults;
import dev.rondo.etcd.kv.write.WriteSender;
import dev.rondo.etcd.wire.Compare;
import dev.rondo.etcd.wire.DeleteRangeRequest;
import dev.rondo.etcd.wire.DeleteRangeResponse;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.PutResponse;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * A get, put or delete that can be sent in two ways: as one operation in a batch, or as a request
 * of its own.
 *
 * @param operation the name of the operation that the application has called, for messages
 * @param op the operation to add to the batch's transaction
 * @param conditions the comparisons of a conditional write, all on the key that it writes. A batch
 *     changes nothing unless the conditions of all its calls hold.
 * @param inBatch extracts the result, given the batch's response and this call's index in it
 * @param alone sends the call without batching
 */
public record KeyRequest<T>(
    String operation,
    RequestOp op,
    List<Compare> conditions,
    BiFunction<TxnResponse, Integer, T> inBatch,
    Function<WriteSender, CompletableFuture<T>> alone) {
  public static <T> KeyRequest<T> get(RangeRequest get, Function<RangeResponse, T> result) {
    return new KeyRequest<>(
        Rpcs.Kv.GET.operation(),
        RequestOp.newBuilder().setRequestRange(get).build(),
        List.of(),
        (response, index) -> result.apply(TxnResults.get(response, index)),
        sender -> sender.calls().call(Rpcs.Kv.GET, get, result));
  }

  public static <T> KeyRequest<T> put(PutRequest put, Function<PutResponse, T> result) {
    return new KeyRequest<>(
        Rpcs.Kv.PUT.operation(),
        RequestOp.newBuilder().setRequestPut(put).build(),
        List.of(),
        (response, index) -> result.apply(TxnResults.put(response, index)),
        sender -> sender.put(put, result));
  }

  public static <T> KeyRequest<T> delete(
      DeleteRangeRequest delete, Function<DeleteRangeResponse, T> result) {
    return new KeyRequest<>(
        Rpcs.Kv.DELETE.operation(),
        RequestOp.newBuilder().setRequestDeleteRange(delete).build(),
        List.of(),
        (response, index) -> result.apply(TxnResults.delete(response, index)),
        sender -> sender.delete(delete, result));
  }

  /** Returns the request for a transaction for which {@link #isConditionalWrite} is true. */
  static <T> KeyRequest<T> conditional(
      String operation, TxnRequest txn, Function<TxnResponse, T> result) {
    return new KeyRequest<>(
        operation,
        txn.getSuccess(0),
        txn.getCompareList(),
        (response, index) ->
            result.apply(
                TxnResponse.newBuilder()
                    .setHeader(response.getHeader())
                    .setSucceeded(true)
                    .addResponses(response.getResponses(index))
                    .build()),
        sender -> sender.send(operation, txn, result));
  }

  /**
   * Returns whether a transaction can be batched as a conditional write. It must compare only one
   * key, put or delete that key if the comparisons hold, and at most read that key if they do not.
   *
   * <p>Puts with a lease are excluded. Contenders join the queue of a lock or a leader election
   * with such a put, and no two keys in that queue may have the same revision.
   */
  static boolean isConditionalWrite(TxnRequest txn) {
    if (txn.getCompareCount() == 0 || txn.getSuccessCount() != 1) {
      return false;
    }
    RequestOp write = txn.getSuccess(0);
    ByteString key = key(write);
    return (write.hasRequestPut() || write.hasRequestDeleteRange())
        && write.getRequestPut().getLease() == 0
        && txn.getCompareList().stream()
            .allMatch(each -> each.getKey().equals(key) && each.getRangeEnd().isEmpty())
        && txn.getFailureList().stream()
            .allMatch(
                op ->
                    op.getRequestRange().getKey().equals(key)
                        && op.getRequestRange().getRangeEnd().isEmpty());
  }

  ByteString key() {
    return key(op);
  }

  private static ByteString key(RequestOp op) {
    return switch (op.getRequestCase()) {
      case REQUEST_PUT -> op.getRequestPut().getKey();
      case REQUEST_DELETE_RANGE -> op.getRequestDeleteRange().getKey();
      default -> op.getRequestRange().getKey();
    };
  }

  boolean hasLease() {
    return op.getRequestPut().getLease() != 0;
  }

  boolean isRead() {
    return op.hasRequestRange();
  }

  /**
   * Returns how much this request counts towards etcd's operation limit. That limit applies to the
   * longest list in a transaction, which may be the comparisons or the operations.
   */
  int operations() {
    return Math.max(1, conditions.size());
  }

  int bytes() {
    int bytes = op.getSerializedSize();
    for (Compare each : conditions) {
      bytes += each.getSerializedSize();
    }
    return bytes;
  }

  /**
   * Returns whether this call may be batched, which requires that it behaves the same in a batch as
   * it does alone.
   */
  boolean isBatchable(WriteSender sender) {
    if (isRead()) {
      return true; // only single-key gets become a KeyRequest
    }
    // With prevKv, the previous values could together make the response too large. The writes would
    // already be applied, so they could not be sent again individually.
    DeleteRangeRequest delete = op.getRequestDeleteRange();
    if (op.getRequestPut().getPrevKv() || delete.getPrevKv() || !delete.getRangeEnd().isEmpty()) {
      return false;
    }
    return sender.isPlain() || !isComparedBy(sender);
  }

  /**
   * Returns whether this call writes a key that a guard compares, or a slot. A batch evaluates its
   * comparisons only once, so the other calls in the batch would not see that change.
   */
  private boolean isComparedBy(WriteSender sender) {
    Bytes key = Wire.bytes(key());
    for (Compare guard : sender.guards().compares()) {
      if (KeyRanges.of(guard.getKey(), guard.getRangeEnd())
          .filter(range -> range.contains(key))
          .isPresent()) {
        return true;
      }
    }
    return sender.calls().writeSettings().slots().contains(key);
  }
}
