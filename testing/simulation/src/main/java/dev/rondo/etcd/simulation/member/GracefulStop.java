package dev.rondo.etcd.simulation.member;

import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.loop.Lane;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The steps in which etcd 3.7 shuts down after SIGTERM. It sends GOAWAY, waits for its clients to
 * close their connections, transfers the leadership, and exits.
 */
final class GracefulStop {
  private static final Duration MAX_WAIT = Duration.ofSeconds(7);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(1);

  /** Long enough for the entries that the leader has already accepted to be committed. */
  private static final Duration TRANSFER_TIME = Duration.ofMillis(20);

  private final EventLoop loop;
  private final ConsensusModel consensus;
  private final SimulatedMember member;
  private final Lane lane;

  GracefulStop(EventLoop loop, ConsensusModel consensus, SimulatedMember member) {
    this.loop = loop;
    this.consensus = consensus;
    this.member = member;
    this.lane = new Lane(loop, member + " shutdown", () -> false);
  }

  void start(Duration otherClients) {
    List.copyOf(member.onStop()).forEach(Runnable::run);
    awaitClients(loop.now() + otherClients.toNanos(), loop.now() + MAX_WAIT.toNanos());
  }

  private void awaitClients(long earliest, long latest) {
    if (loop.now() < latest && (loop.now() < earliest || !member.onStop().isEmpty())) {
      lane.after(POLL_INTERVAL, () -> awaitClients(earliest, latest));
      return;
    }
    Optional<SimulatedMember> successor =
        consensus.members().stream()
            .filter(other -> !other.equals(member) && other.isReachable())
            .findFirst();
    if (successor.isEmpty() || !consensus.leader().equals(Optional.of(member))) {
      member.kill();
      return;
    }
    consensus.beginTransfer();
    lane.after(
        TRANSFER_TIME,
        () -> {
          consensus.elect(successor.get());
          consensus.deliverHeartbeats();
          member.kill();
        });
  }
}
