package dev.rondo.etcd.balancer.connect;

import dev.rondo.etcd.balancer.endpoint.EndpointStatus.State;
import dev.rondo.etcd.balancer.health.ContextTimers;
import dev.rondo.etcd.balancer.health.Limits.ConnectLimits;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * Holds calls back briefly after the first endpoint has connected, at startup or after an outage,
 * so that the other endpoints can connect too. Otherwise the first endpoint would get all waiting
 * calls and streams, and possibly the logins of a whole fleet of clients.
 *
 * <p>Runs in gRPC's synchronization context.
 */
public final class ConnectGracePeriod {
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

  /**
   * Starts or ends the grace period, as needed. Called whenever an endpoint's state may have
   * changed.
   */
  public void update(Collection<EndpointConnector> connectors) {
    if (connectors.stream().noneMatch(EndpointConnector::isConnected)) {
      enter(phase == Phase.NEVER_CONNECTED ? phase : Phase.OUTAGE);
      return;
    }
    if (phase == Phase.OUTAGE) {
      waitForOthers(connectors, ConnectLimits.MIN_GRACE_AFTER_OUTAGE);
      connectors.forEach(EndpointConnector::retryNow);
    } else if (phase == Phase.NEVER_CONNECTED) {
      waitForOthers(connectors, 0);
    }
    if (!isWaiting() || connectors.stream().noneMatch(ConnectGracePeriod::isConnecting)) {
      enter(Phase.CONNECTED);
    }
  }

  /**
   * Starts the grace period. It lasts as long as the first endpoint took to connect, within the
   * bounds {@code atLeast} and {@link ConnectLimits#MAX_GRACE}.
   */
  private void waitForOthers(Collection<EndpointConnector> connectors, long atLeast) {
    long wait = atLeast;
    for (EndpointConnector connector : connectors) {
      if (connector.isConnected()) {
        wait = Math.max(wait, connector.pool().connectTime().toNanos());
      }
    }
    enter(Phase.WAITING_FOR_OTHERS);
    timer = timers.schedule(this::timedOut, Math.min(wait, ConnectLimits.MAX_GRACE));
  }

  /** Returns whether calls should be held back until more endpoints have connected. */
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
