package dev.rondo.etcd.kv.batch;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.kv.write.WriteSender;
import dev.rondo.etcd.wire.Compare;
import dev.rondo.etcd.wire.RequestOp;
import java.time.Duration;
import java.util.List;

/**
 * What all calls of a batch have in common.
 *
 * <p>Gets stay apart from writes, because before etcd 3.7 a get inside a transaction that writes
 * can make members diverge. Deletes stay apart from puts, because a full store refuses only the
 * puts. Conditional writes stay apart from others, because one condition fails the whole batch.
 *
 * @param guards empty for gets
 */
record BatchKind(
    RequestOp.RequestCase type,
    boolean isConditional,
    List<Compare> guards,
    Duration timeout,
    boolean isExactlyOnce,
    boolean isIdempotent,
    boolean isWaitForReady,
    boolean isDropIn) {
  static BatchKind of(WriteSender sender, KeyRequest<?> request) {
    CallSettings settings = sender.calls().settings();
    boolean isWrite = !request.isRead();
    return new BatchKind(
        request.op().getRequestCase(),
        !request.conditions().isEmpty(),
        isWrite ? sender.guards().compares() : List.of(),
        settings.timeout(),
        isWrite && settings.isExactlyOnce(),
        isWrite && settings.isIdempotent() && !settings.isExactlyOnce(),
        settings.isWaitForReady(),
        settings.isDropIn());
  }

  boolean isRead() {
    return type == RequestOp.RequestCase.REQUEST_RANGE;
  }

  boolean isDelete() {
    return type == RequestOp.RequestCase.REQUEST_DELETE_RANGE;
  }

  /** Returns how many of a transaction's operations the guards and the slot take. */
  int reservedOperations() {
    return guards.size() + (isExactlyOnce ? 1 : 0);
  }
}
