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
 * A call of one key, in both forms in which it can be sent.
 *
 * @param operation what the application has called, for messages
 * @param op what the call adds to a batch
 * @param conditions comparisons of the same key. Unless those of all its calls hold, a batch
 *     changes nothing.
 * @param inBatch returns the result, given the response to a batch and the index of the call
 * @param alone sends the call as if there were no batches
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

  /** Returns the request for a transaction that {@link #isConditionalWrite}. */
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
   * Returns whether a transaction compares one key, and either writes it or at most reads it. Puts
   * with a lease do not count: that is how locks and elections enter their queues, in which no two
   * keys may have the same revision.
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

  /** Returns what this adds to the longest list of a transaction, which etcd limits. */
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

  /** Returns whether this call of {@code sender} has the same meaning in a batch. */
  boolean mayShare(WriteSender sender) {
    if (isRead()) {
      return op.getRequestRange().getRangeEnd().isEmpty();
    }
    // Previous values add up, and a write whose response is too large cannot be sent again.
    DeleteRangeRequest delete = op.getRequestDeleteRange();
    if (op.getRequestPut().getPrevKv() || delete.getPrevKv() || !delete.getRangeEnd().isEmpty()) {
      return false;
    }
    return sender.isPlain() || !isComparedBy(sender);
  }

  /** The other calls of a batch would not see that this one changes a guard or a slot. */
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
