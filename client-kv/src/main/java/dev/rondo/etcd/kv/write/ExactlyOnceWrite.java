package dev.rondo.etcd.kv.write;

import static dev.rondo.etcd.balancer.internal.FailureCodes.hasCode;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.AmbiguousErrors;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.kv.write.WriteSlot.SlotReading;
import dev.rondo.etcd.kv.write.WriteSlot.SlotState;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/**
 * Carries out one exactly-once write. It takes a {@link WriteSlot} from the pool, sends the
 * transaction with a check of that slot, and finds out whether the write was applied. The slot
 * makes the transaction safe to repeat, so the normal retry logic for repeatable calls handles the
 * retries.
 *
 * <p>A proxy may send any attempt more than once, and passes on only the last response. So once the
 * write has been sent, an error does not prove that the write was not applied. Only the slot can
 * prove that.
 *
 * <p>Each step starts the next one, possibly on another thread. The slot is passed from step to
 * step, and every path must return it to the pool exactly once.
 */
final class ExactlyOnceWrite {
  private final WriteOperation<?> caller;
  private final Guards guards;
  private final String operation;
  private final TxnRequest original;
  private final SlotGap gap;
  private final TxnRequest txn; // the original, with the slots excluded from its deletes
  private final SlotPool pool;
  private final Calls calls;
  private final int epoch; // changes when etcd is restored from a backup

  /**
   * Identifies this write in the marks that it puts into its slot. The ID is a random number
   * combined with a checksum of the request, so that two different writes get different IDs even if
   * the generator returns the same number for both.
   */
  private final long id;

  ExactlyOnceWrite(WriteSender sender, TxnRequest original, WriteOperation<?> caller) {
    this.caller = caller;
    this.guards = sender.guards();
    this.operation = caller.operation();
    this.original = original;
    this.gap = new SlotGap(sender.calls().writeSettings().slots());
    this.txn = gap.cut(original);
    this.pool = SlotPool.of(sender.calls());
    this.epoch = sender.calls().history().latest().epoch();
    this.calls = sender.calls();
    this.id = sender.calls().scheduler().uniqueId() ^ checksum(original);
  }

  /**
   * Returns a checksum of the request. Unlike the hash code of a protobuf message, the checksum is
   * the same in every process.
   */
  private static long checksum(TxnRequest txn) {
    var bytes = new CheckedOutputStream(OutputStream.nullOutputStream(), new CRC32C());
    try {
      txn.writeTo(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.getChecksum().getValue();
  }

  void start() {
    if (!caller.begin()) {
      return;
    }
    caller.then(
        caller.untilDeadline(
            pool.acquire(),
            "all " + SlotPool.MAX_SLOTS + " slots were in use by other exactly-once writes"),
        this::prepare,
        caller::fail);
  }

  private void prepare(WriteSlot acquired) {
    WriteSlot slot = acquired.forWrite(id);
    GuardedTxn guarded = slot.guard(txn, guards, calls);
    int maxSize = calls.writeSettings().maxTxnOps();
    int size = GuardedTxn.size(guarded.request());
    // If only a proxy calls for the slot, the application has had no reason to set maxTxnOps.
    if (size > maxSize && calls.settings().isExactlyOnce()) {
      notApplied(
          slot,
          caller.notApplied(
              Code.TOO_MANY_OPS,
              "including the operations that exactlyOnce adds, the transaction has "
                  + size
                  + " operations, but maxTxnOps is "
                  + maxSize
                  + ". Split it, or send it without exactlyOnce"));
    } else if (caller.isDone() || pool.isClosed()) {
      notApplied(slot, clientClosed());
    } else if (slot.revision() == 0) {
      create(slot);
    } else {
      caller.then(
          new NestedOperations(txn, guarded).check(caller),
          allowed -> send(slot, guarded),
          failure -> notApplied(slot, caller.notApplied("", failure)));
    }
  }

  /**
   * Creates the slot with a separate request. If the write itself created the slot, a retry could
   * not tell a deleted slot from a new one, and would apply the write again.
   */
  private void create(WriteSlot slot) {
    caller.then(
        slot.lease().grant(caller::calls).thenCompose(granted -> sendCreation(slot)),
        created -> prepare(created.orElseGet(() -> pool.replaceLost(slot))),
        failure -> createFailed(slot, failure));
  }

  /**
   * Sends the request that creates the slot, unless the client has been closed. A close during the
   * grant does not revoke the lease, so a slot that was created afterwards would be left behind.
   */
  private CompletableFuture<Optional<WriteSlot>> sendCreation(WriteSlot slot) {
    return pool.isClosed()
        ? CompletableFuture.failedFuture(clientClosed())
        : caller.calls().call(WriteSlot.rpc(operation), slot.creation(), slot::created);
  }

  private EtcdException clientClosed() {
    return caller.notApplied(Code.CLOSED, "the client was closed");
  }

  private void createFailed(WriteSlot slot, Throwable failure) {
    if (hasCode(failure, Code.LEASE_NOT_FOUND)) {
      prepare(pool.replaceLost(slot));
      return;
    }
    String about = hasCode(failure, Code.PERMISSION_DENIED) ? missingPermission() : "";
    notApplied(slot, caller.notApplied(about, failure));
  }

  /** Returns the start of a message that ends with the command that grants the permission. */
  private String missingPermission() {
    String needs = "exactlyOnce needs permission for its helper keys under the slotPrefix";
    return calls.settings().isExactlyOnce()
        ? needs + ": "
        : "writes are exactly-once behind a proxy, which may repeat them, and %s. Grant that permission, or %s: "
            .formatted(needs, optOut());
  }

  /** Returns the start of the message for a write that etcd has rejected. */
  private String aboutRejection(EtcdException rejection) {
    return rejection.code() == Code.TOO_MANY_OPS && !calls.settings().isExactlyOnce()
        ? "behind a proxy, the client adds up to two operations to make a write exactly-once. To"
            + " avoid them, %s: ".formatted(optOut())
        : "";
  }

  /** Returns the advice on how to send writes through a proxy without a slot. */
  private String optOut() {
    return "turn off the proxy's retries and set "
        + (calls.settings().isDropIn() ? "-Drondo.jetcd.exactlyOnce=false" : "exactlyOnce(false)");
  }

  private void send(WriteSlot slot, GuardedTxn guarded) {
    caller.then(
        caller.send(
            step ->
                step.call(
                    guarded.examined(WriteSlot.rpc(operation)),
                    guarded.request(),
                    response -> nextStep(slot, guarded, response))),
        Runnable::run,
        failure -> sendFailed(slot, guarded, failure));
  }

  /**
   * Interprets the response to the write, and returns what to do next. If a guard has failed or the
   * slot is lost, this method throws instead. The call that runs this method then records in the
   * exception whether an earlier attempt went unanswered.
   */
  private Runnable nextStep(WriteSlot slot, GuardedTxn guarded, TxnResponse response) {
    Optional<TxnResponse> applied = guarded.withoutGuards(response);
    if (applied.isPresent()) {
      return () -> {
        pool.release(slot.at(response.getHeader().getRevision()));
        caller.succeedAfter(
            new NestedOperations(txn, guarded).invalidate(caller, applied.get().getSucceeded()),
            () -> gap.join(original, applied.get()));
      };
    }
    SlotReading reading = slot.read(guarded.lastCheck(response));
    return switch (reading.state()) {
      case THEN, ELSE ->
          () -> {
            pool.release(reading.next());
            appliedEarlier(reading);
          };
      case UNCHANGED -> throw guards.refusal(operation);
      case VOID, LOST ->
          throw caller.notApplied(
              Code.SLOT_LOST, "the write's slot (the helper key for exactlyOnce) was lost");
    };
  }

  private void sendFailed(WriteSlot slot, GuardedTxn guarded, Throwable failure) {
    if (!caller.wasSent()) {
      notApplied(slot, failure);
    } else if (!(failure instanceof EtcdException last)) {
      giveUp(slot, failure);
    } else if (last.code() == Code.SLOT_LOST) {
      slotLost(slot, last);
    } else if (AmbiguousErrors.mayBeAboutGet(last.code(), guarded.gets().examined())) {
      pool.discard(slot); // the members may have diverged, and the slot with them
      failAsUnknown(last);
    } else if (caller.nanosLeft() <= 0 || isFromOtherData(last)) {
      giveUp(slot, last);
    } else {
      caller.then(
          voidSlot(slot),
          reading -> voided(slot, reading, last),
          again -> giveUp(slot, hasCode(again, Code.CLOSED) ? again : last));
    }
  }

  /** The slot cannot show what another cluster, or a member that has diverged, has done. */
  private static boolean isFromOtherData(EtcdException failure) {
    return failure.code() == Code.CLUSTER_ID_MISMATCH || failure.code() == Code.DATA_LOSS;
  }

  /**
   * Voids the slot, so that no delayed attempt of the write can be applied, and returns the slot's
   * state. If etcd is out of space, deletes the slot instead.
   */
  private CompletableFuture<SlotReading> voidSlot(WriteSlot slot) {
    CompletableFuture<SlotReading> marked =
        caller.calls().call(WriteSlot.rpc(operation), slot.voiding(), slot::read);
    return marked.exceptionallyCompose(
        failure ->
            hasCode(failure, Code.NO_SPACE)
                ? caller.calls().call(Rpcs.Kv.REPEATABLE_DELETE, slot.deletion(), slot::readDeleted)
                : marked);
  }

  private void voided(WriteSlot slot, SlotReading reading, EtcdException last) {
    switch (reading.state()) {
      case THEN, ELSE -> {
        pool.release(reading.next());
        appliedEarlier(reading);
      }
      case VOID -> notApplied(reading.next(), caller.notApplied(aboutRejection(last), last));
      case UNCHANGED, LOST -> slotLost(slot, last);
    }
  }

  /**
   * Handles a lost slot. First makes sure that the slot stays lost, so that no further attempt can
   * be applied. Then searches the slot's history to find out whether an earlier attempt was
   * applied.
   */
  private void slotLost(WriteSlot slot, EtcdException last) {
    caller.then(
        slot.lease().revokeIfRestored(caller.calls()),
        revoked -> search(slot, last),
        failure -> {
          pool.discard(slot);
          failAsUnknown(failure);
        });
  }

  private void search(WriteSlot slot, EtcdException last) {
    caller.then(
        new SlotHistory(slot, caller::calls).search(),
        found -> searched(slot, found, last),
        failure -> {
          pool.release(pool.replaceLost(slot));
          caller.fail(
              slotHistoryUnavailable(
                  pool.isClosed()
                      ? "the client was closed, which deleted the write's slot"
                          + " (the helper key for exactlyOnce)"
                      : "the write's slot (the helper key for exactlyOnce) was lost,"
                          + " and the slot's history could not be read",
                  failure));
        });
  }

  private void searched(WriteSlot slot, SlotReading found, EtcdException last) {
    WriteSlot next = pool.replaceLost(slot);
    if (found.state() == SlotState.THEN || found.state() == SlotState.ELSE) {
      pool.release(next);
      appliedEarlier(found);
    } else if (found.state() == SlotState.LOST && last.outcome() == WriteOutcome.UNKNOWN) {
      pool.release(next);
      caller.fail(
          slotHistoryUnavailable(
              "an attempt got no response, and the write's slot (the helper key for exactlyOnce)"
                  + " has been deleted and compacted",
              last));
    } else if (last.code() == Code.SLOT_LOST) {
      prepare(next);
    } else {
      notApplied(next, caller.notApplied("", last));
    }
  }

  private EtcdException slotHistoryUnavailable(String why, Throwable cause) {
    String detail =
        why
            + ". The write may have been applied already, but cannot be applied later:"
            + " read the keys to find out";
    return EtcdException.of(Code.SLOT_LOST, WriteOutcome.UNKNOWN, operation, detail, cause);
  }

  private void giveUp(WriteSlot slot, Throwable failure) {
    pool.voidAndRelease(slot);
    failAsUnknown(failure);
  }

  private void failAsUnknown(Throwable failure) {
    caller.fail(failure instanceof EtcdException last ? caller.unknown(last) : failure);
  }

  private void appliedEarlier(SlotReading mark) {
    // The response was lost, so a caching proxy has not seen it either, and may still have the old
    // values of the written keys in its cache.
    List<RequestOp> branch =
        mark.state() == SlotState.THEN ? txn.getSuccessList() : txn.getFailureList();
    caller.then(
        NestedOperations.invalidate(caller, branch)
            .thenCompose(
                done -> new ResponseRecovery(caller.calls(), operation, txn, mark, epoch).start()),
        response -> caller.succeed(() -> gap.join(original, response)),
        caller::fail);
  }

  /**
   * Finishes a write that has not been applied and can no longer be applied, normally by failing
   * it. However, if etcd is out of space and the write contains no puts, it is sent again without a
   * slot. Deletes are needed to free space, and etcd has rejected only the put of the slot.
   */
  private void notApplied(WriteSlot slot, Throwable failure) {
    pool.release(slot);
    if (hasCode(failure, Code.NO_SPACE) && !hasPut(txn) && !caller.isDone()) {
      pool.warnOfPlainDeletes();
      caller.finishWith(
          step -> new WriteSender(step, guards).sendDeletesWhenOutOfSpace(operation, original));
    } else {
      caller.fail(failure);
    }
  }

  private static boolean hasPut(TxnRequest txn) {
    return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
        .anyMatch(op -> op.hasRequestPut() || hasPut(op.getRequestTxn()));
  }
}
