package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.balancer.internal.time.Timer;
import org.jspecify.annotations.Nullable;

/** What an {@link EndpointConnector} is doing. Each phase has only what exists in it. */
sealed interface ConnectorPhase {
  /** Before the first attempt, and after the close. */
  enum Resting implements ConnectorPhase {
    NEW,
    CLOSED
  }

  record Connecting(ConnectAttempt attempt) implements ConnectorPhase {}

  /**
   * The endpoint could not be reached at {@code failedAt}. The next attempt follows {@code retry}.
   */
  record BackingOff(Timer retry, long failedAt) implements ConnectorPhase {}

  record Connected() implements ConnectorPhase {}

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
