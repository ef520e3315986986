package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.balancer.latency.TimedProbe.ProbeResult;
import dev.rondo.etcd.balancer.liveness.ContextTimers;
import dev.rondo.etcd.balancer.probe.MemberProbes;
import dev.rondo.etcd.balancer.probe.MemberReport;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import java.time.Duration;
import java.util.Collection;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Probes members for the leader while none of them reports one: every second, or every 50 to 500 ms
 * while calls wait for a leader. While calls wait because the leader was disconnected, it also
 * checks whether a quorum responds through another member. Runs in gRPC's synchronization context.
 */
final class LeaderProber {
  private static final Duration RELAXED_INTERVAL = Duration.ofSeconds(1);
  private static final Duration URGENT_INTERVAL = Duration.ofMillis(50);
  private static final Duration MAX_URGENT_INTERVAL = Duration.ofMillis(500);

  /** Once the wait outlasts an election, the interval is this fraction of it. */
  private static final int WAIT_DIVISOR = 50;

  private final ContextTimers timers;
  private final MemberProbes probes;
  private final LeaderTracker leaderTracker;
  private final Supplier<Collection<EndpointConnector>> connectors;
  private final Runnable onFound;
  private boolean isUrgent; // calls wait for a leader
  private long urgentSince;
  private boolean isStopped;
  private @Nullable Timer next;

  /**
   * Creates a prober that has not started.
   *
   * @param connectors the endpoints to probe
   * @param onFound runs when a quorum has confirmed that the leader is alive
   */
  LeaderProber(
      ContextTimers timers,
      MemberProbes probes,
      LeaderTracker leaderTracker,
      Supplier<Collection<EndpointConnector>> connectors,
      Runnable onFound) {
    this.timers = timers;
    this.probes = probes;
    this.leaderTracker = leaderTracker;
    this.connectors = connectors;
    this.onFound = onFound;
  }

  /**
   * Starts, continues or stops the probes.
   *
   * @param isUrgent whether calls wait for a leader
   */
  void update(boolean isUrgent) {
    if (isStopped || (next != null && isUrgent == this.isUrgent)) {
      return;
    }
    cancelNext();
    if (isUrgent && !this.isUrgent) {
      urgentSince = timers.scheduler().nanoTime();
    }
    this.isUrgent = isUrgent;
    if (isUrgent || leaderTracker.isUnknown()) {
      next = timers.schedule(this::probeAll, isUrgent ? urgentInterval() : RELAXED_INTERVAL);
    }
  }

  private Duration urgentInterval() {
    Scheduler scheduler = timers.scheduler();
    long nanos =
        Math.min(
            scheduler.since(urgentSince).toNanos() / WAIT_DIVISOR, MAX_URGENT_INTERVAL.toNanos());
    long jittered = nanos - scheduler.random().nextLong(nanos / 4 + 1);
    return Duration.ofNanos(Math.max(URGENT_INTERVAL.toNanos(), jittered));
  }

  /** Stops permanently, because the channel is closed. */
  void stop() {
    isStopped = true;
    cancelNext();
  }

  private void cancelNext() {
    Timer.stop(next);
    next = null;
  }

  private void probeAll() {
    next = null;
    if (isUrgent) {
      connectors.get().forEach(this::monitorIfLeader);
    }
    connectors.get().forEach(EndpointConnector::probe);
    if (isUrgent && leaderTracker.isMissing()) {
      connectors.get().forEach(this::probeQuorum);
    }
    update(isUrgent);
  }

  /** Calls wait until the leader names itself, so none of them would notice that it is silent. */
  private void monitorIfLeader(EndpointConnector connector) {
    MemberReport said = connector.report();
    if (connector.isConnected() && said != null && leaderTracker.isLeader(said)) {
      connector.connection().monitorResponse();
    }
  }

  /** Checks whether a quorum responds through this member. A learner cannot tell. */
  void probeQuorum(EndpointConnector connector) {
    if (!connector.isConnected() || !connector.isVoter()) {
      return;
    }
    EndpointConnection connection = connector.connection();
    if (!connection.quorum().tryStartProbe()) {
      return;
    }
    boolean wasMissing = leaderTracker.isMissing();
    long term = leaderTracker.term();
    probes.quorum(
        connection,
        result ->
            timers
                .context()
                .execute(
                    () -> {
                      connection.quorum().probeCompleted(result);
                      if (result == ProbeResult.ANSWERED
                          && wasMissing
                          && term == leaderTracker.term()) {
                        leaderTracker.quorumConfirmed();
                        onFound.run();
                      }
                    }));
  }
}
