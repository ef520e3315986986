package dev.rondo.etcd.companion.consensus.ratis;

import dev.rondo.etcd.companion.consensus.NotConfirmedException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Confirms a read index: the leader asks the other voters whether they are still in its term. If a
 * majority is, no later leader can have committed anything before the round began, because its
 * election would have moved at least one of them to a later term.
 *
 * <p>Ratis' own read indexes are not used. Once a leader has confirmed one, it returns it without
 * confirmation until its commit index changes, and so serves outdated reads after it was
 * disconnected.
 */
final class ReadIndexRound {
  private final long index;
  private final Quorums quorums;
  private final Set<Long> inTerm = ConcurrentHashMap.newKeySet();
  private final Set<Long> unresponsive = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Long> result = new CompletableFuture<>();

  ReadIndexRound(long self, long index, Quorums quorums) {
    this.index = index;
    this.quorums = quorums;
    inTerm.add(self);
  }

  /**
   * @param isInTerm asks a voter whether it is in the leader's term
   */
  CompletableFuture<Long> start(LongFunction<CompletableFuture<Boolean>> isInTerm) {
    for (long voter : quorums.voters()) {
      if (!inTerm.contains(voter)) {
        var unused =
            isInTerm
                .apply(voter)
                .whenComplete((yes, failure) -> responseReceived(voter, yes, failure));
      }
    }
    decide();
    return result;
  }

  private void responseReceived(long voter, @Nullable Boolean yes, @Nullable Throwable failure) {
    (failure == null && Boolean.TRUE.equals(yes) ? inTerm : unresponsive).add(voter);
    decide();
  }

  private void decide() {
    if (quorums.agree(inTerm::contains)) {
      result.complete(index);
    } else if (!quorums.agree(voter -> !unresponsive.contains(voter))) {
      result.completeExceptionally(
          new NotConfirmedException(
              "no majority has confirmed that this member is still the leader", null));
    }
  }
}
