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
 * Finds out whether a write took effect before its slot was lost. If so, its mark is the first
 * change after the revision that the write compared. A bisection of the revisions finds that
 * change.
 */
record SlotHistory(WriteSlot slot, Supplier<Calls> calls) {
  /**
   * Returns the mark of the write. Without one, the state is {@code VOID} if the write was not
   * applied, and {@code LOST} if the revisions that would tell are compacted.
   */
  CompletableFuture<SlotReading> search() {
    return get(0)
        .thenCompose(now -> search(slot.revision(), SlotState.VOID, now.getHeader().getRevision()));
  }

  /**
   * Searches between two revisions.
   *
   * @param low the slot is unchanged there, or the revision is compacted
   * @param withoutMark says which of the two
   * @param high the slot is lost there
   */
  private CompletableFuture<SlotReading> search(long low, SlotState withoutMark, long high) {
    if (high - low <= 1) { // also after a restore, if the store has not reached the slot's revision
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

  /** Returns the state of the slot at a revision; empty if that is compacted. */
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
