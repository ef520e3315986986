package dev.rondo.etcd.companion.service;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.companion.storage.Interval;
import dev.rondo.etcd.companion.wire.LeaderKey;
import dev.rondo.etcd.wire.Compare;
import dev.rondo.etcd.wire.DeleteRangeRequest;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeRequest.SortOrder;
import dev.rondo.etcd.wire.RangeRequest.SortTarget;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;

/**
 * The requests for the queue behind a lock or an election: keys under {@code <name>/}, one for each
 * lease. The oldest key wins.
 */
final class QueueRequests {
  private QueueRequests() {}

  /** Returns the keys of a queue. */
  static Interval keys(ByteString name) {
    return Interval.prefix(name.concat(ByteString.copyFromUtf8("/")));
  }

  /** Returns the key that a lease has in a queue. */
  static ByteString key(ByteString name, long lease) {
    return keys(name).key().concat(ByteString.copyFromUtf8(Long.toString(lease, 16)));
  }

  /** Returns the request for the oldest key of a queue. */
  static RangeRequest.Builder first(ByteString name) {
    var keys = keys(name);
    return RangeRequest.newBuilder()
        .setKey(keys.key())
        .setRangeEnd(keys.end())
        .setLimit(1)
        .setSortTarget(SortTarget.CREATE)
        .setSortOrder(SortOrder.ASCEND);
  }

  /** Returns the transaction that puts a key into a queue, or reads it if it is there. */
  static TxnRequest.Builder join(ByteString key, ByteString value, long lease) {
    return ifCreatedAt(key, 0)
        .addSuccess(put(key, value, lease))
        .addFailure(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)));
  }

  /** Returns the revision at which the key of a {@link #join} was created. */
  static long created(TxnResponse joined) {
    return joined.getSucceeded()
        ? joined.getHeader().getRevision()
        : joined.getResponses(0).getResponseRange().getKvs(0).getCreateRevision();
  }

  /**
   * Returns the transaction that changes the value of a key, unless it has left the queue since.
   */
  static TxnRequest.Builder update(LeaderKey leader, ByteString value, long lease) {
    return ifCreatedAt(leader.getKey(), leader.getRev())
        .addSuccess(put(leader.getKey(), value, lease));
  }

  /** Returns the transaction that deletes a key, unless it was created anew. */
  static TxnRequest.Builder leave(ByteString key, long created) {
    return ifCreatedAt(key, created)
        .addSuccess(
            RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key)));
  }

  private static RequestOp.Builder put(ByteString key, ByteString value, long lease) {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease));
  }

  private static TxnRequest.Builder ifCreatedAt(ByteString key, long revision) {
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.CREATE)
                .setCreateRevision(revision));
  }
}
