package io.etcd.jetcd;

import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.Op;
import java.util.concurrent.CompletableFuture;

/**
 * Builds and commits a transaction, which checks conditions and then atomically runs one of two
 * lists of operations. Not thread-safe.
 *
 * <pre>{@code
 * Cmp isMissing = new Cmp(key, Cmp.Op.EQUAL, CmpTarget.version(0));
 * TxnResponse response =
 *     kv.txn().If(isMissing).Then(Op.put(key, value, PutOption.DEFAULT)).commit().get();
 * }</pre>
 *
 * <p>You may repeat or omit each of {@link #If}, {@link #Then} and {@link #Else}, but you must call
 * them in that order.
 */
public interface Txn {
  /** Adds conditions. */
  Txn If(Cmp... conditions);

  /** Adds operations that run if all conditions are true. */
  Txn Then(Op... ops);

  /** Adds operations that run if any condition is false. */
  Txn Else(Op... ops);

  /** Sends the transaction, which etcd applies atomically. */
  CompletableFuture<TxnResponse> commit();
}
