package dev.rondo.etcd.kv.write;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.kv.write.WriteSlot.SlotReading;
import dev.rondo.etcd.wire.DeleteRangeRequest;
import dev.rondo.etcd.wire.DeleteRangeResponse;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * One exactly-once write: it gets a slot, sends its transaction, and finds out what became of it.
 * The retries are those of any call that may be repeated.
 *
 * <p>Each step starts the next one, on any thread. The slot is passed along, and each path gives it
 * back to the pool once.
 */
final class ExactlyOnceWrite {
  private static final Rpc<DeleteRangeRequest, DeleteRangeResponse> DELETE_SLOT =
      Rpc.repeatable("delete", KVGrpc.getDeleteRangeMethod(), DeleteRangeResponse::getHeader);

  private final WriteFuture<?> caller;
  private final Guards guards;
  private final String operation;
  private final TxnRequest original;
  private final SlotGap gap;
  private final TxnRequest txn; // with the slots cut out
  private final SlotPool pool;
  private final int maxSize;

  ExactlyOnceWrite(WriteSender sender, TxnRequest original, WriteFuture<?> caller) {
    this.caller = caller;
    this.guards = sender.guards();
    this.operation = caller.operation();
    this.original = original;
    this.gap = new SlotGap(sender.calls().writeSettings().slots());
    this.txn = gap.cut(original);
    this.pool = SlotPool.of(sender.calls());
    this.maxSize = sender.calls().writeSettings().maxTxnOps();
  }

  static Rpc<TxnRequest, TxnResponse> rpc(String operation) {
    return Rpc.repeatable(operation, KVGrpc.getTxnMethod(), TxnResponse::getHeader);
  }

  void start() {
    if (!caller.begin()) {
      return;
    }
    then(
        caller.untilDeadline(pool.acquire(), "all " + SlotPool.MAX_SLOTS + " slots were in use"),
        this::send,
        caller::fail);
  }

  private void send(WriteSlot slot) {
    GuardedTxn guarded = slot.guard(txn, guards, maxSize);
    int size = GuardedTxn.size(guarded.request());
    if (size > maxSize) {
      pool.release(slot);
      caller.fail(
          caller.notApplied(
              Code.TOO_MANY_OPS,
              "with its slot, the transaction counts "
                  + size
                  + " operations, and maxTxnOps is "
                  + maxSize
                  + ". Split it, or send it without exactlyOnce"));
    } else if (caller.isDone() || pool.isClosed()) {
      pool.release(slot);
      caller.fail(caller.notApplied(Code.CLOSED, "the client was closed"));
    } else if (slot.revision() == 0) {
      create(slot);
    } else {
      var sent =
          caller
              .step()
              .call(
                  rpc(operation), guarded.request(), response -> nextStep(slot, guarded, response));
      then(caller.cancellable(sent), Runnable::run, failure -> sendFailed(slot, failure));
    }
  }

  /** The write itself must not create the slot: its retry would take a lost slot for a new one. */
  private void create(WriteSlot slot) {
    then(
        slot.lease()
            .grant(caller.step())
            .thenCompose(
                granted -> caller.step().call(rpc(operation), slot.creation(), slot::read)),
        created -> send(created.next()),
        failure -> createFailed(slot, failure));
  }

  private void createFailed(WriteSlot slot, Throwable failure) {
    if (has(failure, Code.LEASE_NOT_FOUND)) {
      pool.leaseLost(slot.lease());
      send(pool.newSlot());
      return;
    }
    pool.release(slot);
    if (failure instanceof EtcdException known) {
      String about =
          known.code() == Code.PERMISSION_DENIED
              ? "exactlyOnce writes keys below the slotPrefix: "
              : "";
      refused(caller.notApplied(about, known));
    } else {
      caller.fail(failure);
    }
  }

  /** Throws a refusal, to which the call adds whether an earlier attempt is unanswered. */
  private Runnable nextStep(WriteSlot slot, GuardedTxn guarded, TxnResponse response) {
    Optional<TxnResponse> applied = guarded.withoutGuards(response);
    if (applied.isPresent()) {
      return () -> {
        pool.release(slot.at(response.getHeader().getRevision()));
        succeed(applied.get());
      };
    }
    SlotReading reading = slot.read(guarded.lastCheck(response));
    return switch (reading.state()) {
      case THEN, ELSE -> () -> appliedEarlier(reading);
      case UNCHANGED -> throw guards.refusal();
      case VOID, LOST -> throw caller.notApplied(Code.SLOT_LOST, "its slot is lost");
    };
  }

  private void sendFailed(WriteSlot slot, Throwable failure) {
    if (!(failure instanceof EtcdException known)) {
      giveUp(slot, failure);
    } else if (known.outcome() == WriteOutcome.UNKNOWN) {
      unanswered(slot, known);
    } else if (known.code() == Code.SLOT_LOST) {
      pool.slotLost();
      send(slot.at(0));
    } else {
      pool.release(slot);
      refused(known);
    }
  }

  /** A refusal speaks for its own attempt only. Closing the slot decides about the others. */
  private void unanswered(WriteSlot slot, EtcdException last) {
    if (last.code() == Code.SLOT_LOST) {
      slotLost(slot, last);
    } else if (caller.nanosLeft() <= 0) {
      giveUp(slot, last);
    } else {
      then(close(slot), reading -> closed(slot, reading, last), failure -> giveUp(slot, last));
    }
  }

  private CompletableFuture<SlotReading> close(WriteSlot slot) {
    CompletableFuture<SlotReading> marked =
        caller.step().call(rpc(operation), slot.closing(), slot::read);
    return marked.exceptionallyCompose(
        failure ->
            has(failure, Code.NO_SPACE)
                ? caller.step().call(DELETE_SLOT, slot.deletion(), slot::readDeleted)
                : marked);
  }

  private void closed(WriteSlot slot, SlotReading reading, EtcdException last) {
    switch (reading.state()) {
      case THEN, ELSE -> appliedEarlier(reading);
      case VOID -> {
        pool.release(reading.next());
        refused(caller.notApplied("", last));
      }
      case UNCHANGED, LOST -> slotLost(slot, last);
    }
  }

  private void slotLost(WriteSlot slot, EtcdException last) {
    pool.slotLost();
    pool.release(slot.at(0));
    caller.fail(
        EtcdException.of(
            Code.SLOT_LOST,
            WriteOutcome.UNKNOWN,
            operation,
            "its slot was deleted while a response was missing. The write may have been applied,"
                + " but cannot be applied any more: read the keys to find out",
            last));
  }

  private void giveUp(WriteSlot slot, Throwable failure) {
    pool.closeAndRelease(slot);
    caller.fail(failure);
  }

  private void appliedEarlier(SlotReading mark) {
    pool.release(mark.next());
    then(
        new ResponseRecovery(caller.step(), operation, txn, mark).start(),
        this::succeed,
        caller::fail);
  }

  private void succeed(TxnResponse response) {
    caller.succeed(() -> gap.join(original, response));
  }

  /** Deletes are what makes space again, and etcd refuses only the mark. */
  private void refused(EtcdException refusal) {
    if (refusal.code() == Code.NO_SPACE && !hasPut(txn) && !caller.isDone()) {
      pool.warnOfPlainDeletes();
      pool.slotLost(); // the range may have them
      var sent = new WriteSender(caller.step(), guards).sendWithoutSpace(original);
      then(caller.cancellable(sent), response -> caller.succeed(() -> response), caller::fail);
    } else {
      caller.fail(refusal);
    }
  }

  private static boolean hasPut(TxnRequest txn) {
    return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
        .anyMatch(op -> op.hasRequestPut() || hasPut(op.getRequestTxn()));
  }

  private static boolean has(Throwable failure, Code code) {
    return failure instanceof EtcdException known && known.code() == code;
  }

  private <S> void then(CompletableFuture<S> step, Consumer<S> next, Consumer<Throwable> failed) {
    var unused =
        step.whenComplete(
            (value, failure) -> {
              try {
                if (failure == null) {
                  next.accept(value);
                } else {
                  failed.accept(unwrap(failure));
                }
              } catch (RuntimeException | Error e) { // nobody looks at this stage
                caller.fail(e);
              }
            });
  }

  private static Throwable unwrap(Throwable failure) {
    return failure instanceof CompletionException ? requireNonNull(failure.getCause()) : failure;
  }
}
