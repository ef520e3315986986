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
 * Removes an instance from the registry in two steps. First, it writes the instance's key again
 * without changing it. That tells directories that the instance is leaving on purpose, and needs no
 * grace period. Then it revokes the instance's lease, which deletes the key.
 */
record Deregistration(AsyncKvClient kv, AsyncLeaseClient leases, Bytes key) {
  /** Makes one attempt to remove the instance. It is safe to repeat. */
  CompletableFuture<?> attempt(LeaseId lease) {
    Txn announcement =
        Txn.when(Compare.lease(key).isEqualTo(lease))
            .then(Op.put(key, Bytes.EMPTY, put -> put.ignoreValue().ignoreLease()));
    // Revoke the lease even if the announcement fails permanently, for example because etcd is out
    // of space or a permission is missing.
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
