package dev.rondo.etcd.balancer.member;

import static dev.rondo.etcd.balancer.health.Limits.TICK;

import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.health.ReadObserver;
import dev.rondo.etcd.balancer.health.ReadPath;
import dev.rondo.etcd.balancer.health.TickClock;
import dev.rondo.etcd.balancer.routing.RoutingRules;
import dev.rondo.etcd.balancer.transport.AttemptStream;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.Hedge;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Hedges overdue reads by also sending them to a second member. It also runs a {@link
 * SlowMemberDetector} for each {@link ReadPath}, to find the members that reads should avoid.
 *
 * <p>A single timer checks all reads in flight, because a timer for each read would cost more than
 * the rest of the load balancing.
 *
 * <p>Runs in gRPC's synchronization context, except for the methods of {@link ReadObserver}.
 */
final class LatencyMonitor implements ReadObserver, TickClock.Listener {
  private final CallFailover failover;
  private final MonitoredBalancer balancer;
  private final SlowMemberDetector local;
  private final SlowMemberDetector quorum;
  private final TickClock clock;
  private final Set<EndpointConnection> announced = new HashSet<>(); // reported as slow

  /** Creates a monitor without connections. */
  LatencyMonitor(
      ContextTimers timers,
      CallFailover failover,
      BiConsumer<EndpointConnection, ReadPath> probe,
      MonitoredBalancer balancer) {
    this.failover = failover;
    this.balancer = balancer;
    this.local =
        new SlowMemberDetector(
            ReadPath.LOCAL, timers.scheduler(), this::completedReads, probe, this::announceChanges);
    this.quorum =
        new SlowMemberDetector(
            ReadPath.QUORUM,
            timers.scheduler(),
            this::completedReads,
            probe,
            this::announceChanges);
    this.clock = new TickClock(timers, this);
  }

  private long completedReads() {
    return local.completedReads() + quorum.completedReads();
  }

  private SlowMemberDetector detector(ReadPath path) {
    return path == ReadPath.LOCAL ? local : quorum;
  }

  /**
   * Sets the connections to compare.
   *
   * @param all the connections that are ready
   * @param voters the subset of {@code all} that leads to voting members
   */
  void update(List<EndpointConnection> all, List<EndpointConnection> voters) {
    local.update(all);
    quorum.update(voters);
    announced.retainAll(all);
    announceChanges();
  }

  /** See {@link SlowMemberDetector#stepIfDue}. */
  long compareIfDue() {
    return Math.min(local.stepIfDue(), quorum.stepIfDue());
  }

  /** Stops permanently, because the channel is closed. */
  void stop() {
    clock.stop();
    update(List.of(), List.of());
  }

  @Override
  public void readStarted() {
    clock.start();
  }

  @Override
  public void readCompleted(ReadPath path) {
    detector(path).readCompleted();
  }

  @Override
  public long tickLength() {
    long lateAfter = Math.min(local.lateAfter(), quorum.lateAfter());
    return Math.min(lateAfter / 2, TICK);
  }

  @Override
  public boolean skipsAllLateTicks() {
    return true;
  }

  @Override
  public long onLateTick() {
    for (EndpointConnection connection : local.connections()) {
      if (connection.has(read -> read.attempt().hedge() != null)) {
        return 0;
      }
    }
    return TickClock.UNTIL_STARTED;
  }

  @Override
  public long onTick() {
    for (ReadPath path : ReadPath.values()) {
      boolean isAnyLate = hedgeLateReads(path);
      if (detector(path).check(isAnyLate)) {
        balancer.onComparisonStarted().run();
      }
    }
    return onLateTick();
  }

  /** Hedges the overdue reads as far as the budget allows, and returns whether any is overdue. */
  private boolean hedgeLateReads(ReadPath path) {
    SlowMemberDetector detector = detector(path);
    long limit = clock.nanoTime() - detector.lateAfter();
    boolean isAnyLate = false;
    for (EndpointConnection connection : detector.connections()) {
      for (AttemptStream stream : connection.attempts()) {
        if (stream.isReadWaitingSince(path, limit)) {
          isAnyLate = true;
          if (detector.budget().tokens() <= 0 || !hasAlternative(connection, detector)) {
            break;
          }
          hedge(stream, connection, detector);
        }
      }
    }
    return isAnyLate;
  }

  private static boolean hasAlternative(EndpointConnection late, SlowMemberDetector detector) {
    return detector.connections().stream()
        .anyMatch(
            other ->
                other != late
                    && other.isFree()
                    && RoutingRules.isHealthy(other.health().verdict()));
  }

  /**
   * Hedges a read, at most once. A read that may be large could be overdue just because of its
   * size, so it is only hedged if a probe has stalled at its member too.
   */
  private void hedge(AttemptStream stream, EndpointConnection late, SlowMemberDetector detector) {
    Hedge hedge = stream.attempt().hedge();
    if (hedge != null && stream.hedges() == 0 && (hedge.isSmall() || detector.hasStalled(late))) {
      failover.hedge(stream, hedge, detector.budget());
    }
  }

  private void announceChanges() {
    for (EndpointConnection connection : local.connections()) {
      Duration slowBy = connection.health().slowBy().orElse(null);
      if (slowBy != null && announced.add(connection)) {
        balancer.events().accept(new ConnectionEvent.Slow(connection.endpoint(), slowBy));
      } else if (slowBy == null && announced.remove(connection)) {
        balancer.events().accept(new ConnectionEvent.NoLongerSlow(connection.endpoint()));
      }
    }
  }
}
