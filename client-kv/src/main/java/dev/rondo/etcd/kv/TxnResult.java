package dev.rondo.etcd.kv;

import dev.rondo.etcd.api.ResponseHeader;
import java.util.List;

/**
 * The result of a transaction: which branch ran, and the result of each operation in that branch.
 *
 * <pre>{@code
 * TxnResult done = kv.txn(Txn.of(Op.put("a", "1"), Op.get("b")));
 * RangeResult read = done.get(1);
 * }</pre>
 *
 * <p>{@link #get}, {@link #put}, {@link #delete} and {@link #txn} take the zero-based position of
 * an operation in the branch that ran. They throw an {@link IndexOutOfBoundsException} if the
 * branch has no such position, and an {@link IllegalStateException} if the operation there is of
 * another kind.
 *
 * @param header the response header
 * @param succeeded true if all comparisons held and the {@code then} branch ran; false if the
 *     {@code orElse} branch ran
 * @param results the results of the operations that ran, in the order of the operations
 */
public record TxnResult(ResponseHeader header, boolean succeeded, List<OpResult> results)
    implements OpResult {
  /** Creates a result with an immutable copy of the list. */
  public TxnResult {
    results = List.copyOf(results);
  }

  /** Returns the result of the get at {@code index}. */
  public RangeResult get(int index) {
    return result(index, RangeResult.class);
  }

  /** Returns the result of the put at {@code index}. */
  public PutResult put(int index) {
    return result(index, PutResult.class);
  }

  /** Returns the result of the delete at {@code index}. */
  public DeleteResult delete(int index) {
    return result(index, DeleteResult.class);
  }

  /** Returns the result of the nested transaction at {@code index}. */
  public TxnResult txn(int index) {
    return result(index, TxnResult.class);
  }

  private <T> T result(int index, Class<T> type) {
    OpResult result = results.get(index);
    if (!type.isInstance(result)) {
      throw new IllegalStateException(
          "result %d of the %s branch is a %s, not a %s. Check succeeded() and the index"
              .formatted(
                  index,
                  succeeded ? "then" : "orElse",
                  result.getClass().getSimpleName(),
                  type.getSimpleName()));
    }
    return type.cast(result);
  }
}
