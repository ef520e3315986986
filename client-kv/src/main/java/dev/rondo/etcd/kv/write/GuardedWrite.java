package dev.rondo.etcd.kv.write;

import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.wire.TxnResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Carries out a write that is not exactly-once, but needs extra requests before or after the write
 * because of its {@link NestedOperations}.
 */
record GuardedWrite(
    WriteOperation<?> caller,
    NestedOperations nested,
    Function<Calls, CompletableFuture<TxnResponse>> write) {
  void start() {
    if (caller.begin()) {
      caller.then(
          nested.check(caller),
          allowed -> caller.then(caller.send(write), this::applied, caller::fail),
          failure -> caller.fail(caller.notApplied("", failure)));
    }
  }

  private void applied(TxnResponse response) {
    caller.succeedAfter(nested.invalidate(caller, response.getSucceeded()), () -> response);
  }
}
