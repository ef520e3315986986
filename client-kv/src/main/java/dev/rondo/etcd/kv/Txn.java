package dev.rondo.etcd.kv;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.List;

/**
 * An immutable transaction. If all comparisons hold, it runs one list of operations, otherwise the
 * other one. All changes get the same revision. {@link #then} and {@link #orElse} return a new
 * transaction.
 *
 * <pre>{@code
 * Txn claim = Txn.when(Compare.missing("owner")).then(Op.put("owner", "me")).orElse(Op.get("owner"));
 * TxnResult claimed = kv.txn(claim);
 * }</pre>
 *
 * <p>Transactions without writes are retried like reads, all others like writes. A transaction is
 * linearizable unless all its operations are serializable gets. There is one exception: if it has
 * only comparisons, the member that receives it evaluates them on its local state, which may be
 * stale. Add a get to make such a transaction linearizable.
 *
 * @param compares the comparisons; an empty list always holds
 * @param success the operations to run if all comparisons hold
 * @param failure the operations to run if a comparison does not hold
 */
public record Txn(List<Compare> compares, List<Op> success, List<Op> failure) {
  /** Copies the lists. */
  public Txn {
    compares = List.copyOf(requireNonNull(compares, "compares"));
    success = List.copyOf(requireNonNull(success, "success"));
    failure = List.copyOf(requireNonNull(failure, "failure"));
  }

  /** Returns a transaction with these comparisons and no operations. */
  public static Txn when(Compare... compares) {
    requireNonNull(compares, "compares");
    return new Txn(List.of(compares), List.of(), List.of());
  }

  /** Does the same as {@link #when}, whose name is a keyword in Kotlin. */
  public static Txn ifAll(Compare... compares) {
    return when(compares);
  }

  /** Returns a transaction that runs {@code ops} unconditionally. */
  public static Txn of(Op... ops) {
    requireNonNull(ops, "ops");
    return new Txn(List.of(), List.of(ops), List.of());
  }

  /** Adds operations to run if all comparisons hold. */
  public Txn then(Op... ops) {
    return new Txn(compares, joined(success, ops), failure);
  }

  /** Adds operations to run if a comparison does not hold. */
  public Txn orElse(Op... ops) {
    return new Txn(compares, success, joined(failure, ops));
  }

  private static List<Op> joined(List<Op> first, Op... ops) {
    List<Op> joined = new ArrayList<>(first);
    joined.addAll(List.of(requireNonNull(ops, "ops")));
    return joined;
  }

  void requireNotEmpty() {
    if (compares.isEmpty() && success.isEmpty() && failure.isEmpty()) {
      throw new IllegalArgumentException(
          "a transaction must have at least one comparison or operation");
    }
  }
}
