package dev.rondo.etcd.balancer.monitor;

import dev.rondo.etcd.balancer.health.PendingWrite;
import dev.rondo.etcd.balancer.transport.AttemptStream;
import dev.rondo.etcd.balancer.transport.EndpointConnection;

/**
 * Finds writes that a healthy member waits for in vain. Raft does not tell a follower that a
 * forwarded write was dropped, so etcd would respond only after its own timeout of seven seconds.
 * {@link PendingWrite} says when a write counts as lost.
 *
 * <p>Runs in gRPC's synchronization context.
 */
final class LostWriteDetector {
  private LostWriteDetector() {}

  /** Counts a tick for a connection, and returns whether the witness should get a quorum probe. */
  static boolean check(EndpointConnection connection, EndpointConnection witness) {
    if (!witness.isFree()
        || connection.isUnresponsive()
        || connection.health().isDefragmenting()
        || connection.isSaturated()) {
      return false;
    }
    boolean isProbeDue = false;
    for (AttemptStream stream : connection.attempts()) {
      PendingWrite write = stream.attempt().write();
      if (write != null && stream.isUnanswered()) {
        if (stream.isLogin() && !connection.isEnded()) { // without a token, no leader may be named
          write.loginMetElection(stream.hasMetElection(), connection.health(), stream.startNanos());
        }
        isProbeDue |= write.tick(stream.waitedAfterAllUploads(), witness.health());
      }
    }
    return isProbeDue;
  }
}
