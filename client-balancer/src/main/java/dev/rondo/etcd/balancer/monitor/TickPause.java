package dev.rondo.etcd.balancer.monitor;

import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.internal.time.Timer;
import dev.rondo.etcd.balancer.limits.LivenessSettings;
import dev.rondo.etcd.balancer.transport.AttemptStream;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import java.time.Duration;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * Lets the ticks of the {@link HealthMonitor} pause while no response is awaited. Any request ends
 * the pause, and so does a timer, one tick before the next heartbeat, or the next probe for a
 * login.
 *
 * <p>Runs in gRPC's synchronization context.
 */
final class TickPause {
  /** While streams are open, the ticks pause no longer than this. */
  private static final Duration MAX = Duration.ofSeconds(2);

  private final ContextTimers timers;
  private final Collection<EndpointConnection> connections; // a live view
  private final Heartbeat heartbeat;
  private final Runnable resume;
  private @Nullable Timer timer;

  TickPause(
      ContextTimers timers,
      Collection<EndpointConnection> connections,
      Heartbeat heartbeat,
      Runnable resume) {
    this.timers = timers;
    this.connections = connections;
    this.heartbeat = heartbeat;
    this.resume = resume;
  }

  /** Returns whether the ticks may pause now, and sets the timer if one is needed. */
  boolean tryStart() {
    cancel();
    if (areAllIdle()) {
      return true;
    }
    long pause = MAX.toNanos();
    for (EndpointConnection connection : connections) {
      if (!awaitsNothing(connection)) {
        return false;
      }
      pause = Math.min(pause, nanosUntilProbe(connection) - LivenessSettings.TICK.toNanos());
    }
    if (pause > 0) {
      timer = timers.schedule(resume, Duration.ofNanos(pause));
    }
    return pause > 0;
  }

  private long nanosUntilProbe(EndpointConnection connection) {
    return Math.min(
        heartbeat.nanosUntilNext(connection), LoginPatience.nanosUntilProbe(connection));
  }

  void cancel() {
    Timer.stop(timer);
  }

  boolean areAllIdle() {
    return connections.stream().allMatch(TickPause::isIdle);
  }

  /** Returns whether a connection needs no tick until its next request. */
  static boolean isIdle(EndpointConnection connection) {
    return connection.inFlight() == 0
        && !(connection.isReady() && connection.health().isUndecided())
        && !(connection.isEnded() && connection.isOpen());
  }

  /** Behind a balancer of requests, each stream is checked by itself, and that needs all ticks. */
  private static boolean awaitsNothing(EndpointConnection connection) {
    if (!connection.isReady()) {
      return isIdle(connection);
    }
    for (AttemptStream attempt : connection.attempts()) {
      if (!attempt.isQuietStream() && !LoginPatience.isQueued(attempt, connection.now())) {
        return false;
      }
    }
    MemberHealth health = connection.health();
    return !health.isUndecided()
        && !health.quorum().isProbeInFlight()
        && health.freshness().isAtRest()
        && health.balanced() == null;
  }
}
