package dev.rondo.etcd.balancer.connector;

import dev.rondo.etcd.balancer.endpoint.EndpointStatus.State;
import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.internal.time.Durations;
import dev.rondo.etcd.balancer.internal.time.Timer;
import java.time.Duration;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * Gives the other endpoints a moment to connect when the first one is there, at the start or after
 * an outage. Otherwise that one would get all calls and streams that have waited, and the logins of
 * a whole fleet. Runs in gRPC's synchronization context.
 */
public final class ConnectGracePeriod {
  /** After an outage, the other endpoints only begin to connect when the first one is back. */
  private static final Duration MIN_WAIT_AFTER_OUTAGE = Duration.ofMillis(100);

  private static final Duration MAX_WAIT = Duration.ofMillis(500);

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

  public ConnectGracePeriod(ContextTimers timers, Runnable onTimeout) {
    this.timers = timers;
    this.onTimeout = onTimeout;
  }

  /** Handles a change of the endpoints. */
  public void update(Collection<EndpointConnector> connectors) {
    if (connectors.stream().noneMatch(EndpointConnector::isConnected)) {
      enter(phase == Phase.NEVER_CONNECTED ? phase : Phase.OUTAGE);
      return;
    }
    if (phase == Phase.OUTAGE) {
      waitForOthers(connectors, MIN_WAIT_AFTER_OUTAGE);
      connectors.forEach(EndpointConnector::retryNow);
    } else if (phase == Phase.NEVER_CONNECTED) {
      waitForOthers(connectors, Duration.ZERO);
    }
    if (!isWaiting() || connectors.stream().noneMatch(ConnectGracePeriod::isConnecting)) {
      enter(Phase.CONNECTED);
    }
  }

  /** The others get as long again as the first one took. */
  private void waitForOthers(Collection<EndpointConnector> connectors, Duration atLeast) {
    Duration wait = atLeast;
    for (EndpointConnector connector : connectors) {
      if (connector.isConnected()) {
        wait = Durations.max(wait, connector.pool().connectTime());
      }
    }
    enter(Phase.WAITING_FOR_OTHERS);
    timer = timers.schedule(this::timedOut, Durations.min(wait, MAX_WAIT));
  }

  /** Returns whether calls should wait for further endpoints. */
  public boolean isWaiting() {
    return phase == Phase.WAITING_FOR_OTHERS;
  }

  public void stop() {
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
