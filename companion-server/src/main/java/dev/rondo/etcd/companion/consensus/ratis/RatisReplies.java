package dev.rondo.etcd.companion.consensus.ratis;

import dev.rondo.etcd.companion.consensus.ConsensusException;
import dev.rondo.etcd.companion.consensus.NotProposedException;
import dev.rondo.etcd.companion.consensus.NotProposedException.NotProposedReason;
import dev.rondo.etcd.companion.consensus.ProposalOutcomeUnknownException;
import dev.rondo.etcd.companion.error.FutureFailures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;

/** Converts results of Ratis and of the network into those that {@code Consensus} specifies. */
final class RatisReplies {
  private RatisReplies() {}

  /**
   * Returns the same result, with failures unwrapped and translated into a {@link
   * ConsensusException}.
   */
  static <R> CompletableFuture<R> translated(
      CompletableFuture<R> answer, Function<Throwable, ConsensusException> translation) {
    var result = new CompletableFuture<R>();
    var unused =
        answer.whenComplete(
            (value, failure) -> {
              if (failure == null) {
                result.complete(value);
              } else {
                result.completeExceptionally(translation.apply(FutureFailures.cause(failure)));
              }
            });
    return result;
  }

  /**
   * Converts a reply of Ratis. The future may fail, or complete with a reply that contains an
   * exception.
   */
  static CompletableFuture<Void> replied(
      CompletableFuture<RaftClientReply> reply,
      Function<Throwable, ConsensusException> translation) {
    return translated(reply.thenAccept(RatisReplies::check), translation);
  }

  private static void check(RaftClientReply reply) {
    if (!reply.isSuccess()) {
      throw new CompletionException(reply.getException());
    }
  }

  /**
   * Returns the translation of failures of a request to the leader.
   *
   * @param atOnce whether the request failed immediately, before it could have had an effect
   */
  static Function<Throwable, ConsensusException> refusal(String what, boolean atOnce) {
    return cause -> {
      if (atOnce || cause instanceof ReconfigurationTimeoutException) {
        return new NotProposedException(
            isNotLeading(cause) ? NotProposedReason.NOT_LEADER : NotProposedReason.REFUSED,
            what + " was rejected: " + cause.getMessage(),
            cause);
      }
      return new ProposalOutcomeUnknownException("the outcome of " + what + " is unknown", cause);
    };
  }

  private static boolean isNotLeading(Throwable cause) {
    return cause instanceof NotLeaderException
        || cause instanceof LeaderNotReadyException
        || cause instanceof LeaderSteppingDownException;
  }
}
