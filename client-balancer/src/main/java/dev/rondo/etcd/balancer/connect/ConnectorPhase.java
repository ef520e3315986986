package dev.rondo.etcd.balancer.connect;

import dev.rondo.etcd.balancer.internal.runtime.Durations;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The states of an {@link EndpointConnector}. Each phase holds only the data that exists in that
 * phase, such as the attempt in flight or the retry timer.
 */
sealed interface ConnectorPhase {
  /** The phases in which no connection attempt is in flight or scheduled. */
  enum Resting implements ConnectorPhase {
    NEW,
    CONNECTED,
    CLOSED
  }

  record Connecting(ConnectAttempt attempt) implements ConnectorPhase {}

  /**
   * The last connection attempt has failed. When the timer {@code retry} fires, the connector
   * either starts the next attempt or extends the backoff.
   */
  record BackingOff(Timer retry, ReconnectBackoff pause) implements ConnectorPhase {}

  /**
   * The backoff after a failed connection attempt. It may be extended while enough other members
   * are available, so that the missing member is not urgently needed.
   *
   * @param start when the backoff started, in the scheduler's nanoseconds
   * @param down how long the member had been down when the backoff started
   * @param servingVoters how many healthy voting members were connected when the backoff started
   */
  record ReconnectBackoff(long start, Duration down, long servingVoters) {
    private static final Duration MAX = Duration.ofSeconds(5);

    // A member that is back after a quick restart is connected again within a second.
    private static final Duration QUICK_RESTART = Duration.ofSeconds(2);
    private static final Duration MAX_DURING_QUICK_RESTART = Duration.ofMillis(900);

    /**
     * Returns whether the backoff may be extended to a total of {@code length}. At least two
     * healthy voting members must be connected, and no fewer than when the backoff started. The
     * backoff is limited to the member's downtime, and to {@link #MAX}.
     *
     * @param isInUse whether the application has made calls during this backoff. The member could
     *     take a share of those calls, so the backoff is then limited to a third of the downtime
     */
    boolean mayLast(Duration length, long servingNow, boolean isInUse) {
      Duration longest = isInUse ? down.dividedBy(3) : down;
      Duration max = down.compareTo(QUICK_RESTART) <= 0 ? MAX_DURING_QUICK_RESTART : MAX;
      return servingNow >= Math.max(2, servingVoters)
          && length.compareTo(Durations.min(longest, max)) <= 0;
    }
  }

  /**
   * A connection with new TLS credentials is being opened. The old connections remain in use
   * meanwhile.
   *
   * @param then runs when the replacement has succeeded or failed
   */
  record Replacing(ConnectAttempt attempt, Runnable then) implements ConnectorPhase {}

  /**
   * Connecting with the new TLS credentials has failed, so the old connections remain in use. The
   * timer {@code retry} starts the next attempt to replace them.
   */
  record Outdated(Timer retry) implements ConnectorPhase {}

  /** Returns the connection attempt that is in flight, or null if there is none. */
  default @Nullable ConnectAttempt attempt() {
    return null;
  }

  /** Returns the timer that starts the next attempt; null if there is none. */
  default @Nullable Timer retry() {
    return null;
  }
}
