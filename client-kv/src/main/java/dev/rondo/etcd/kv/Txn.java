package dev.rondo.etcd.kv;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.List;

/**
 * An etcd transaction: an atomic if-then-else over keys, which you run with {@link KvClient#txn}.
 * If all comparisons hold, etcd runs the operations in {@link #then}, and otherwise the operations
 * in {@link #orElse}. All changes that a transaction makes get the same revision.
 *
 * <pre>{@code
 * Txn claim = Txn.when(Compare.missing("owner")).then(Op.put("owner", "me")).orElse(Op.get("owner"));
 * TxnResult claimed = kv.txn(claim);
 * }</pre>
 *
 * <p>A {@code Txn} is immutable: {@code then} and {@code orElse} return a new transaction.
 *
 * <p>The client retries a read-only transaction like a read, and any other transaction like a
 * write; see {@link KvClient}.
 *
 * <p>A transaction is linearizable, except in two cases in which the receiving member answers from
 * its local data, which may be stale:
 *
 * <ul>
 *   <li>All operations in both branches are gets with the option {@link GetOptions#serializable()}.
 *   <li>The transaction has comparisons, but no operations. Add a get to make it linearizable.
 * </ul>
 *
 * @param compares the comparisons; if there are none, the {@code success} operations always run
 * @param success the operations to run if all comparisons hold
 * @param failure the operations to run if any comparison does not hold
 */
public record Txn(List<Compare> compares, List<Op> success, List<Op> failure) {
  /** Creates a transaction with immutable copies of the lists. */
  public Txn {
    compares = List.copyOf(requireNonNull(compares, "compares"));
    success = List.copyOf(requireNonNull(success, "success"));
    failure = List.copyOf(requireNonNull(failure, "failure"));
  }

  /**
   * Returns a transaction with these comparisons. Add its operations with {@link #then} and {@link
   * #orElse}.
   */
  public static Txn when(Compare... compares) {
    requireNonNull(compares, "compares");
    return new Txn(List.of(compares), List.of(), List.of());
  }

  /** An alias of {@link #when} for Kotlin, where {@code when} is a keyword. */
  public static Txn ifAll(Compare... compares) {
    return when(compares);
  }

  /** Returns a transaction that runs {@code ops} unconditionally. */
  public static Txn of(Op... ops) {
    requireNonNull(ops, "ops");
    return new Txn(List.of(), List.of(ops), List.of());
  }

  /** Returns a copy of this transaction that also runs {@code ops} if all comparisons hold. */
  public Txn then(Op... ops) {
    return new Txn(compares, joined(success, ops), failure);
  }

  /**
   * Returns a copy of this transaction that also runs {@code ops} if any comparison does not hold.
   */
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
