package dev.rondo.etcd.companion.engine;

import dev.rondo.etcd.companion.lease.Lessor;
import dev.rondo.etcd.wire.LeaseCheckpoint;
import dev.rondo.etcd.wire.LeaseCheckpointRequest;
import dev.rondo.etcd.wire.LeaseRevokeRequest;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Expires leases while this member is the leader: proposes to revoke expired leases and to
 * checkpoint the remaining time of long ones.
 */
final class LeaseExpirer implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(LeaseExpirer.class);
  private static final Duration PERIOD = Duration.ofMillis(100);

  /**
   * Writes wait behind these, so there are few at a time, followed by the next ones immediately.
   */
  private static final int MAX_REVOKES_IN_FLIGHT = 500;

  private static final int MAX_CHECKPOINTS = 1000;

  private final Lessor leases;
  private final LeadershipNotifier leadershipNotifier;
  private final Proposals proposals;
  private final EngineExecutors engineExecutors;
  private final Duration electionTimeout;
  private final AtomicInteger revokes = new AtomicInteger(); // in flight
  private final Future<?> ticking;
  private long term; // in which this member runs the lease clock, 0 if it does not; guarded by this

  LeaseExpirer(
      EngineSettings settings,
      Lessor leases,
      LeadershipNotifier leadershipNotifier,
      Proposals proposals,
      EngineExecutors engineExecutors) {
    this.leases = leases;
    this.leadershipNotifier = leadershipNotifier;
    this.proposals = proposals;
    this.engineExecutors = engineExecutors;
    this.electionTimeout = settings.electionTimeout();
    this.ticking = engineExecutors.every(PERIOD, this::tick);
    leadershipNotifier.onChange(this::leaderChanged);
  }

  /**
   * Starts or stops the lease clock. Restarts it in a new term, because another leader may have
   * renewed leases in the meantime.
   */
  private synchronized void leaderChanged() {
    var now = leadershipNotifier.now();
    if (term != 0 && (!now.leads() || now.term() != term)) {
      leases.resign();
      term = 0;
    }
    if (term == 0 && now.leads()) {
      leases.becomeLeader(electionTimeout);
      term = now.term();
    }
  }

  private void tick() {
    if (leadershipNotifier.now().leads()) {
      for (long id : leases.expired(MAX_REVOKES_IN_FLIGHT - revokes.get())) {
        revoke(id);
      }
      checkpoint();
    }
  }

  private void revoke(long id) {
    revokes.incrementAndGet();
    var request = LeaseRevokeRequest.newBuilder().setID(id);
    var unused =
        proposals
            .proposeOwn(Command.newBuilder().setLeaseRevoke(request))
            .whenComplete((done, failure) -> revoked(id, failure));
  }

  private void revoked(long id, @Nullable Throwable failure) {
    if (revokes.decrementAndGet() == 0) {
      engineExecutors.after(Duration.ZERO, this::tick);
    }
    if (failure != null) {
      log.debug("lease {} has expired but is not revoked yet", Long.toHexString(id), failure);
    }
  }

  private void checkpoint() {
    var due = leases.checkpointsDue(MAX_CHECKPOINTS);
    if (due.isEmpty()) {
      return;
    }
    var request = LeaseCheckpointRequest.newBuilder();
    for (var checkpoint : due) {
      request.addCheckpoints(
          LeaseCheckpoint.newBuilder()
              .setID(checkpoint.id())
              .setRemainingTTL(checkpoint.remainingSeconds()));
    }
    var unused = proposals.proposeOwn(Command.newBuilder().setLeaseCheckpoint(request));
  }

  @Override
  public void close() {
    ticking.cancel(false);
  }
}
