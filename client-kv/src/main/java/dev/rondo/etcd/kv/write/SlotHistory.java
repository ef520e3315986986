package dev.rondo.etcd.kv.write;

import static dev.rondo.etcd.balancer.internal.FailureCodes.hasCode;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.kv.write.WriteSlot.SlotReading;
import dev.rondo.etcd.kv.write.WriteSlot.SlotState;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.ResponseHeader;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Finds out whether a write was applied before its slot was lost. If it was, the write's mark is
 * the first change to the slot after the mod revision that the write compared. This class finds
 * that change with a binary search over the store's revisions.
 */
record SlotHistory(WriteSlot slot, Supplier<Calls> calls) {
  /**
   * Returns the write's mark, if there is one in the slot's history. Otherwise the returned state
   * is {@code VOID} if the write was not applied, or {@code LOST} if the revisions that would show
   * the answer have been compacted.
   */
  CompletableFuture<SlotReading> search() {
    return get(0)
        .thenCompose(now -> search(slot.revision(), SlotState.VOID, now.getHeader().getRevision()));
  }

  /**
   * Searches between two revisions.
   *
   * @param low a revision at which the slot is still unchanged, or which has been compacted
   * @param withoutMark the result if no mark is found: {@code VOID} if the slot is unchanged at
   *     {@code low}, or {@code LOST} if {@code low} has been compacted
   * @param high a revision at which the slot is already lost
   */
  private CompletableFuture<SlotReading> search(long low, SlotState withoutMark, long high) {
    // After a restore, high can be below low, if the store has not reached the slot's revision.
    if (high - low <= 1) {
      return CompletableFuture.completedFuture(
          new SlotReading(withoutMark, ResponseHeader.getDefaultInstance(), slot));
    }
    long middle = low + (high - low) / 2;
    return readingAt(middle)
        .thenCompose(
            found -> {
              if (found.isEmpty()) {
                return search(middle, SlotState.LOST, high);
              }
              return switch (found.get().state()) {
                case UNCHANGED -> search(middle, SlotState.VOID, high);
                case LOST -> search(low, withoutMark, middle);
                case THEN, ELSE, VOID -> CompletableFuture.completedFuture(found.get());
              };
            });
  }

  /** Returns the slot's state at a revision; empty if that revision has been compacted. */
  private CompletableFuture<Optional<SlotReading>> readingAt(long revision) {
    CompletableFuture<RangeResponse> read = get(revision);
    return read.handle(
        (response, failure) ->
            hasCode(failure, Code.COMPACTED)
                ? Optional.empty()
                : Optional.of(slot.read(read.join())));
  }

  private CompletableFuture<RangeResponse> get(long revision) {
    RangeRequest request =
        RangeRequest.newBuilder().setKey(slot.key()).setRevision(revision).build();
    return calls.get().call(Rpcs.Kv.GET, request, Function.identity());
  }
}
