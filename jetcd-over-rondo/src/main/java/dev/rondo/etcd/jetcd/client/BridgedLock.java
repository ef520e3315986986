package dev.rondo.etcd.jetcd.client;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.jetcd.call.FailureStyle;
import dev.rondo.etcd.jetcd.call.JetcdCalls;
import dev.rondo.etcd.jetcd.call.Messages;
import dev.rondo.etcd.jetcd.queue.QueueHead;
import dev.rondo.etcd.jetcd.queue.Queues;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Lock;
import io.etcd.jetcd.lock.LockResponse;
import io.etcd.jetcd.lock.UnlockResponse;
import java.util.concurrent.CompletableFuture;

/**
 * Implements jetcd's {@link Lock} client with {@link Queues}, instead of calling etcd's lock
 * service.
 */
final class BridgedLock implements Lock {
  private final JetcdCalls calls;
  private final Queues queues;
  private final ByteSequence namespace;

  BridgedLock(JetcdCalls calls, Queues queues, ByteSequence namespace) {
    this.calls = calls.failingAs(FailureStyle.LOCK);
    this.queues = queues;
    this.namespace = namespace;
  }

  @Override
  public CompletableFuture<LockResponse> lock(ByteSequence name, long leaseId) {
    Bytes queue = Messages.bytes(namespace.concat(name));
    return calls
        .withoutTimeout()
        .start(() -> queues.enter(queue, LeaseId.of(leaseId), null, this::locked));
  }

  private LockResponse locked(QueueHead own) {
    return new LockResponse(
        io.etcd.jetcd.api.lock.LockResponse.newBuilder()
            .setHeader(Messages.of(own.header()))
            .setKey(Wire.bytes(own.kv().key()))
            .build(),
        namespace);
  }

  @Override
  public CompletableFuture<UnlockResponse> unlock(ByteSequence key) {
    Bytes stored = Messages.bytes(namespace.concat(key));
    return calls.startUncancellable(
        () -> queues.leave(stored, null).thenApply(BridgedLock::unlocked));
  }

  private static UnlockResponse unlocked(ResponseHeader header) {
    return new UnlockResponse(
        io.etcd.jetcd.api.lock.UnlockResponse.newBuilder().setHeader(Messages.of(header)).build());
  }
}
