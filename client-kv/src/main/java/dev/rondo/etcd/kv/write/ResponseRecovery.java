package dev.rondo.etcd.kv.write;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.ResultLostException;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.kv.range.KeyRanges;
import dev.rondo.etcd.kv.write.WriteSlot.SlotReading;
import dev.rondo.etcd.wire.DeleteRangeRequest;
import dev.rondo.etcd.wire.DeleteRangeResponse;
import dev.rondo.etcd.wire.KeyValue;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.PutResponse;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.ResponseOp;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reconstructs the lost response to an exactly-once write that has been applied. It does so by
 * reading the store at the revisions just before and just after the write.
 */
final class ResponseRecovery {
  private final Calls calls;
  private final String operation;
  private final boolean succeeded;
  private final List<RequestOp> branch;
  private final ResponseHeader header;
  private final long revision;
  private final int epoch;

  /**
   * Prepares to reconstruct the response to {@code txn}.
   *
   * @param mark the slot's state, which gives the write's revision and the branch that ran
   * @param epoch the store's epoch when the write began; it changes when etcd is restored from a
   *     backup
   */
  ResponseRecovery(Calls calls, String operation, TxnRequest txn, SlotReading mark, int epoch) {
    this.epoch = epoch;
    this.calls = calls;
    this.operation = operation;
    this.succeeded = mark.state() == WriteSlot.SlotState.THEN;
    this.branch = succeeded ? txn.getSuccessList() : txn.getFailureList();
    this.header = mark.header();
    this.revision = header.getRevision();
  }

  /** Returns the response, or fails with a {@link ResultLostException}. */
  CompletableFuture<TxnResponse> start() {
    if (branch.stream().anyMatch(RequestOp::hasRequestTxn)) {
      return CompletableFuture.failedFuture(
          lost("the client cannot tell which branch of a nested transaction ran", null));
    }
    List<CompletableFuture<ResponseOp.Builder>> results =
        IntStream.range(0, branch.size()).mapToObj(this::result).toList();
    return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> response(results.stream().map(CompletableFuture::join).toList()));
  }

  private CompletableFuture<ResponseOp.Builder> result(int index) {
    RequestOp op = branch.get(index);
    List<KeyRange> earlier = written(branch.subList(0, index));
    ResponseOp.Builder result = ResponseOp.newBuilder();
    return switch (op.getRequestCase()) {
      case REQUEST_PUT -> put(op.getRequestPut()).thenApply(result::setResponsePut);
      case REQUEST_DELETE_RANGE ->
          delete(op.getRequestDeleteRange(), earlier).thenApply(result::setResponseDeleteRange);
      default ->
          get(op.getRequestRange(), earlier, written(branch.subList(index, branch.size())))
              .thenApply(result::setResponseRange);
    };
  }

  private static List<KeyRange> written(List<RequestOp> ops) {
    List<KeyRange> ranges = new ArrayList<>();
    for (RequestOp op : ops) { // for other kinds of operation, the key is empty and adds no range
      KeyRanges.of(op.getRequestPut().getKey(), ByteString.EMPTY).ifPresent(ranges::add);
      KeyRanges.of(op.getRequestDeleteRange().getKey(), op.getRequestDeleteRange().getRangeEnd())
          .ifPresent(ranges::add);
    }
    return ranges;
  }

  private CompletableFuture<PutResponse.Builder> put(PutRequest put) {
    PutResponse.Builder result = PutResponse.newBuilder();
    if (!put.getPrevKv()) {
      return CompletableFuture.completedFuture(result);
    }
    return read(RangeRequest.newBuilder().setKey(put.getKey()), revision - 1)
        .thenApply(
            before -> before.getKvsCount() == 0 ? result : result.setPrevKv(before.getKvs(0)));
  }

  private CompletableFuture<DeleteRangeResponse.Builder> delete(
      DeleteRangeRequest delete, List<KeyRange> earlier) {
    RangeRequest.Builder range =
        RangeRequest.newBuilder().setKey(delete.getKey()).setRangeEnd(delete.getRangeEnd());
    range
        .setKeysOnly(!delete.getPrevKv())
        .setCountOnly(!delete.getPrevKv() && !overlaps(range, earlier));
    return read(range, revision - 1)
        .thenApply(
            before -> {
              List<KeyValue> left =
                  before.getKvsList().stream()
                      .filter(
                          kv ->
                              earlier.stream()
                                  .noneMatch(gone -> gone.contains(Wire.bytes(kv.getKey()))))
                      .toList();
              return DeleteRangeResponse.newBuilder()
                  .setDeleted(range.getCountOnly() ? before.getCount() : left.size())
                  .addAllPrevKvs(delete.getPrevKv() ? left : List.of());
            });
  }

  private CompletableFuture<RangeResponse> get(
      RangeRequest get, List<KeyRange> earlier, List<KeyRange> later) {
    RangeRequest.Builder range = get.toBuilder().setSerializable(false);
    if (get.getRevision() > 0) {
      return read(range, get.getRevision());
    }
    if (!overlaps(range, earlier)) {
      return read(range, revision - 1);
    }
    return overlaps(range, later)
        ? CompletableFuture.failedFuture(
            lost(
                "the transaction read a range between two writes to that range,"
                    + " and etcd's history does not contain that intermediate state",
                null))
        : read(range, revision);
  }

  private static boolean overlaps(RangeRequest.Builder read, List<KeyRange> written) {
    return KeyRanges.of(read.getKey(), read.getRangeEnd())
        .filter(range -> written.stream().anyMatch(each -> KeyRanges.overlap(range, each)))
        .isPresent();
  }

  private CompletableFuture<RangeResponse> read(RangeRequest.Builder range, long at) {
    return calls
        .call(Rpcs.Kv.GET, range.setRevision(at).build(), Function.identity())
        .exceptionally(
            failure -> {
              throw lost(
                  failure instanceof EtcdException known ? known.reason() : failure.toString(),
                  failure);
            })
        .thenApply(this::requireSameStore);
  }

  /**
   * Fails if etcd has been restored from a backup since the write began. A restored store may have
   * reached the same revision numbers again, but with different data.
   */
  private RangeResponse requireSameStore(RangeResponse response) {
    if (calls.history().latest().epoch() != epoch) {
      throw lost("etcd was restored from a backup during the call", null);
    }
    return response;
  }

  /**
   * Assembles the response. As in etcd's own responses, the results before the first operation that
   * changed a key have the old revision, and the remaining results have the new one.
   */
  private TxnResponse response(List<ResponseOp.Builder> results) {
    TxnResponse.Builder response =
        TxnResponse.newBuilder().setHeader(header).setSucceeded(succeeded);
    boolean isChanged = false;
    for (ResponseOp.Builder result : results) {
      isChanged |= result.hasResponsePut() || result.getResponseDeleteRange().getDeleted() > 0;
      ResponseHeader.Builder own =
          ResponseHeader.newBuilder().setRevision(isChanged ? revision : revision - 1);
      switch (result.getResponseCase()) {
        case RESPONSE_PUT -> result.getResponsePutBuilder().setHeader(own);
        case RESPONSE_DELETE_RANGE -> result.getResponseDeleteRangeBuilder().setHeader(own);
        default -> result.getResponseRangeBuilder().setHeader(own);
      }
      response.addResponses(result);
    }
    return response.build();
  }

  private ResultLostException lost(String why, @Nullable Throwable cause) {
    return new ResultLostException(operation, Wire.revision(revision), succeeded, why, cause);
  }
}
