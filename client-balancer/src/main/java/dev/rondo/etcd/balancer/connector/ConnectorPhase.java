package dev.rondo.etcd.balancer.connector;

import dev.rondo.etcd.balancer.internal.time.Durations;
import dev.rondo.etcd.balancer.internal.time.Timer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** What an {@link EndpointConnector} is doing. Each phase has only what exists in it. */
sealed interface ConnectorPhase {
  /** No attempt is in flight or planned. */
  enum Resting implements ConnectorPhase {
    NEW,
    CONNECTED,
    CLOSED
  }

  record Connecting(ConnectAttempt attempt) implements ConnectorPhase {}

  /**
   * The endpoint could not be reached. {@code retry} starts the next attempt, or extends the pause.
   */
  record BackingOff(Timer retry, ConnectPause pause) implements ConnectorPhase {}

  /**
   * The pause after an attempt to connect. It may be long while nobody misses the member.
   *
   * @param down for how long the member had been down at its start
   * @param servingVoters how many others served then
   */
  record ConnectPause(long start, Duration down, long servingVoters) {
    private static final Duration MAX = Duration.ofSeconds(5);

    boolean mayLast(Duration length, long servingNow) {
      return servingNow >= Math.max(2, servingVoters)
          && length.compareTo(Durations.min(down.dividedBy(3), MAX)) <= 0;
    }
  }

  /**
   * The members serve, while a connection with new credentials is made.
   *
   * @param then runs when that has succeeded or failed
   */
  record Replacing(ConnectAttempt attempt, Runnable then) implements ConnectorPhase {}

  /** The members serve over connections that could not be replaced, until {@code retry}. */
  record Outdated(Timer retry) implements ConnectorPhase {}

  /** Returns the attempt to connect that is in flight; null if there is none. */
  default @Nullable ConnectAttempt attempt() {
    return null;
  }

  /** Returns the timer that starts the next attempt; null if there is none. */
  default @Nullable Timer retry() {
    return null;
  }
}
