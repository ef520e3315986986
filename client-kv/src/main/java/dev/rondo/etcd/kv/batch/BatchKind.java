package dev.rondo.etcd.kv.batch;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.kv.write.WriteSender;
import dev.rondo.etcd.wire.Compare;
import dev.rondo.etcd.wire.RequestOp;
import java.time.Duration;
import java.util.List;

/**
 * The properties that calls must share to be sent in the same batch.
 *
 * <p>Gets are not batched with writes, because before etcd 3.7, a get inside a transaction that
 * writes needs costly protection. Deletes are not batched with puts, because a full store rejects
 * puts, but deletes must keep working. Conditional writes are not batched with unconditional
 * writes, because one failed condition fails the whole batch.
 *
 * @param guards empty for gets
 * @param waitsOnlyIfBusy whether {@link ResponseTimes} limit the wait for a batch
 */
record BatchKind(
    RequestOp.RequestCase type,
    boolean isConditional,
    List<Compare> guards,
    Duration timeout,
    boolean isExactlyOnce,
    boolean needsSlotBehindProxy,
    boolean mayNeedSlot,
    boolean isIdempotent,
    boolean isWaitForReady,
    boolean isDropIn,
    boolean waitsOnlyIfBusy) {
  static BatchKind of(WriteSender sender, KeyRequest<?> request) {
    CallSettings settings = sender.calls().settings();
    boolean isWrite = !request.isRead();
    return new BatchKind(
        request.op().getRequestCase(),
        !request.conditions().isEmpty(),
        isWrite ? sender.guards().compares() : List.of(),
        settings.timeout(),
        isWrite && settings.isExactlyOnce(),
        isWrite && settings.needsSlotBehindProxy(),
        isWrite && WriteSender.mayNeedSlot(sender.calls()),
        isWrite && settings.isIdempotent() && !settings.isExactlyOnce(),
        settings.isWaitForReady(),
        settings.isDropIn(),
        !settings.isBatching());
  }

  boolean isRead() {
    return type == RequestOp.RequestCase.REQUEST_RANGE;
  }

  boolean isDelete() {
    return type == RequestOp.RequestCase.REQUEST_DELETE_RANGE;
  }

  /**
   * Returns how much of a transaction's operation limit is used up by the guards and the
   * exactly-once slot.
   */
  int reservedOperations() {
    return guards.size() + (mayNeedSlot ? 1 : 0);
  }
}
