package dev.rondo.etcd.simulation.member;

import com.google.protobuf.MessageLite;
import org.jspecify.annotations.Nullable;

/**
 * A request on its way into the log.
 *
 * @param origin the copy of the member that answers once it has applied the request; null for none
 */
record LogProposal(MessageLite request, @Nullable StoreCopy origin, CallReply reply) {
  /** Returns a request of the cluster itself, for which nobody waits. */
  static LogProposal unanswered(MessageLite request) {
    return new LogProposal(request, null, new CallReply(response -> {}, status -> {}));
  }
}
