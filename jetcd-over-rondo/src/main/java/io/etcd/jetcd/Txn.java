package io.etcd.jetcd;

import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.Op;
import java.util.concurrent.CompletableFuture;

/**
 * A transaction that is being put together. Each clause may be repeated or left out, but they must
 * come in this order.
 */
public interface Txn {
  /** Adds conditions. */
  Txn If(Cmp... conditions);

  /** Adds what runs if all conditions are true. */
  Txn Then(Op... ops);

  /** Adds what runs otherwise. */
  Txn Else(Op... ops);

  /** Sends the transaction, which etcd applies atomically. */
  CompletableFuture<TxnResponse> commit();
}
