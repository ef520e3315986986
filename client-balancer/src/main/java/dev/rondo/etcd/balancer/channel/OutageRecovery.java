package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.balancer.endpoint.EndpointStatus.State;
import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.internal.time.Timer;
import java.time.Duration;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * Gives the other endpoints a moment to connect when the first one is back after an outage.
 * Otherwise that one would get all calls and streams that have waited. Runs in gRPC's
 * synchronization context.
 */
final class OutageRecovery {
  private static final Duration MAX_WAIT = Duration.ofMillis(100);

  private enum Phase {
    NEVER_CONNECTED,
    CONNECTED,
    OUTAGE,
    WAITING_FOR_OTHERS
  }

  private final ContextTimers timers;
  private final Runnable onTimeout;
  private Phase phase = Phase.NEVER_CONNECTED;
  private @Nullable Timer timer;

  OutageRecovery(ContextTimers timers, Runnable onTimeout) {
    this.timers = timers;
    this.onTimeout = onTimeout;
  }

  /** Handles a change of the endpoints. */
  void update(Collection<EndpointConnector> connectors) {
    if (connectors.stream().noneMatch(EndpointConnector::isConnected)) {
      enter(phase == Phase.NEVER_CONNECTED ? phase : Phase.OUTAGE);
      return;
    }
    if (phase == Phase.OUTAGE) {
      enter(Phase.WAITING_FOR_OTHERS);
      timer = timers.schedule(this::timedOut, MAX_WAIT);
      connectors.forEach(EndpointConnector::retryNow);
    }
    if (!isWaiting() || connectors.stream().noneMatch(OutageRecovery::isConnecting)) {
      enter(Phase.CONNECTED);
    }
  }

  /** Returns whether calls should wait for further endpoints. */
  boolean isWaiting() {
    return phase == Phase.WAITING_FOR_OTHERS;
  }

  void stop() {
    Timer.stop(timer);
  }

  private static boolean isConnecting(EndpointConnector connector) {
    return connector.connectorStatus().state() == State.CONNECTING;
  }

  private void timedOut() {
    enter(Phase.CONNECTED);
    onTimeout.run();
  }

  private void enter(Phase next) {
    stop();
    phase = next;
  }
}
