package dev.rondo.etcd.coordination.registry.sync;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.Compare;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.lease.AsyncLeaseClient;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * The calls that remove an instance. It first writes its key again unchanged, which tells
 * directories that it leaves on purpose and needs no grace. Then it revokes its lease.
 */
record Deregistration(AsyncKvClient kv, AsyncLeaseClient leases, Bytes key) {
  /** Makes one attempt, which may be repeated. */
  CompletableFuture<?> attempt(LeaseId lease) {
    Txn announcement =
        Txn.when(Compare.lease(key).isEqualTo(lease))
            .then(Op.put(key, Bytes.EMPTY, put -> put.ignoreValue().ignoreLease()));
    // A full store or a missing permission must not prevent the revocation.
    return ignoring(
            code -> !code.isTransient(),
            kv.with(call -> call.exactlyOnce(false).idempotent(true)).txn(announcement))
        .thenCompose(announced -> ignoring(Code.LEASE_NOT_FOUND::equals, leases.revoke(lease)));
  }

  private static <T> CompletableFuture<T> ignoring(
      Predicate<Code> isHarmless, CompletableFuture<T> call) {
    return call.exceptionallyCompose(
        thrown ->
            thrown instanceof EtcdException known && isHarmless.test(known.code())
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(thrown));
  }
}
