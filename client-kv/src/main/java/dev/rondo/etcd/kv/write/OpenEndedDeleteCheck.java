package dev.rondo.etcd.kv.write;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.wire.DeleteRangeRequest;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.TxnRequest;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Detects transactions that put a key and also delete it with an open-ended range.
 *
 * <p>etcd normally rejects a transaction that puts and deletes the same key, but it misses the
 * conflict if the deleted range has no upper bound (etcd issue 22445). If the put then has {@code
 * ignoreValue} or {@code ignoreLease}, every member crashes when it applies the transaction, and
 * again at every restart. With other puts, newer etcd versions may lose the key.
 */
public final class OpenEndedDeleteCheck {
  private static final ByteString NO_END = ByteString.copyFrom(new byte[1]);
  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();

  /**
   * A summary of the keys that a list of operations may write, in any branch. These two keys are
   * enough to tell whether an open-ended delete covers a put.
   *
   * @param lastPut the greatest key that is put; null if there are no puts
   * @param from the smallest start key of an open-ended delete; null if there are no such deletes
   */
  private record BranchWrites(@Nullable ByteString lastPut, @Nullable ByteString from) {
    static final BranchWrites NOTHING = new BranchWrites(null, null);

    BranchWrites and(BranchWrites other) {
      return new BranchWrites(
          greater(lastPut, other.lastPut, ORDER), greater(from, other.from, ORDER.reversed()));
    }

    private static @Nullable ByteString greater(
        @Nullable ByteString one, @Nullable ByteString other, Comparator<ByteString> order) {
      if (one == null || other == null) {
        return one == null ? other : one;
      }
      return order.compare(one, other) < 0 ? other : one;
    }

    boolean deletesKeyPutBy(BranchWrites other) {
      return from != null && other.lastPut != null && ORDER.compare(from, other.lastPut) <= 0;
    }
  }

  private OpenEndedDeleteCheck() {}

  /**
   * Checks a transaction and its nested transactions.
   *
   * @throws EtcdException if the transaction must not be sent; the code is the one that etcd uses
   *     for duplicate keys
   */
  public static void check(TxnRequest txn) {
    var unused = writes(txn);
  }

  /**
   * Checks each branch separately, and returns the writes of both. Only one branch runs, so one
   * branch may safely delete keys that the other branch puts.
   */
  private static BranchWrites writes(TxnRequest txn) {
    return writes(txn.getSuccessList()).and(writes(txn.getFailureList()));
  }

  private static BranchWrites writes(List<RequestOp> branch) {
    BranchWrites all = BranchWrites.NOTHING;
    for (RequestOp op : branch) {
      BranchWrites next = writes(op);
      if (all.deletesKeyPutBy(next) || next.deletesKeyPutBy(all)) {
        throw EtcdException.of(
            Code.DUPLICATE_KEY,
            WriteOutcome.NOT_APPLIED,
            "txn",
            "transaction not sent: it puts a key inside an open-ended range that it also deletes,"
                + " which can crash etcd. Use two transactions",
            null);
      }
      all = all.and(next);
    }
    return all;
  }

  private static BranchWrites writes(RequestOp op) {
    return switch (op.getRequestCase()) {
      case REQUEST_PUT -> new BranchWrites(op.getRequestPut().getKey(), null);
      case REQUEST_DELETE_RANGE -> {
        DeleteRangeRequest delete = op.getRequestDeleteRange();
        yield delete.getRangeEnd().equals(NO_END)
            ? new BranchWrites(null, delete.getKey())
            : BranchWrites.NOTHING;
      }
      case REQUEST_TXN -> writes(op.getRequestTxn());
      default -> BranchWrites.NOTHING;
    };
  }
}
