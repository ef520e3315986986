package dev.rondo.etcd.kv;

import dev.rondo.etcd.api.ResponseHeader;
import java.util.List;

/**
 * The result of a transaction.
 *
 * <pre>{@code
 * TxnResult done = kv.txn(Txn.of(Op.put("a", "1"), Op.get("b")));
 * RangeResult read = done.get(1);
 * }</pre>
 *
 * <p>The methods with an index, which counts from 0, throw an {@link IndexOutOfBoundsException} if
 * there is no such result, and an {@link IllegalStateException} if it has another type.
 *
 * @param header the response header
 * @param succeeded whether all comparisons held, so that the operations of {@code then} ran and not
 *     those of {@code orElse}
 * @param results the results of the operations that ran, in their order
 */
public record TxnResult(ResponseHeader header, boolean succeeded, List<OpResult> results)
    implements OpResult {
  /** Copies the list. */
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
