package dev.rondo.etcd.balancer.connect;

import dev.rondo.etcd.balancer.health.Limits.ConnectLimits;
import dev.rondo.etcd.balancer.internal.runtime.Timer;
import org.jspecify.annotations.Nullable;

/**
 * The states of an {@link EndpointConnector}. Each phase holds only the data that exists in that
 * phase, such as the race in flight or the retry timer.
 */
sealed interface ConnectorPhase {
  /** The phases in which no race is in flight or scheduled. */
  enum Resting implements ConnectorPhase {
    NEW,
    CONNECTED,
    CLOSED
  }

  record Connecting(ConnectionRace race) implements ConnectorPhase {}

  /**
   * The last race has failed. When the timer {@code retry} fires, the connector either starts the
   * next race or extends the backoff.
   */
  record BackingOff(Timer retry, ReconnectBackoff pause) implements ConnectorPhase {}

  /**
   * The backoff after a failed race. It may be extended while enough other members are available,
   * so that the missing member is not urgently needed.
   *
   * @param start when the backoff started, in the scheduler's nanoseconds
   * @param down how long the member had been down when the backoff started, in nanoseconds
   * @param servingVoters how many healthy voting members were connected when the backoff started
   */
  record ReconnectBackoff(long start, long down, long servingVoters) {
    /**
     * Returns whether the backoff may be extended to a total of {@code length} nanoseconds. Enough
     * healthy voting members must be connected, and no fewer than when the backoff started. The
     * backoff never exceeds the member's downtime.
     *
     * @param isInUse whether the application has made calls during this backoff
     */
    boolean mayLast(long length, long servingNow, boolean isInUse) {
      long longest = isInUse ? down / ConnectLimits.BUSY_BACKOFF_DIVISOR : down;
      boolean mayRestart = down <= ConnectLimits.QUICK_RESTART;
      long max =
          mayRestart ? ConnectLimits.MAX_RESTART_BACKOFF : ConnectLimits.MAX_EXTENDED_BACKOFF;
      return servingNow >= Math.max(ConnectLimits.ENOUGH_MEMBERS, servingVoters)
          && length <= Math.min(longest, max);
    }
  }

  /**
   * A connection with new TLS credentials is being opened. The old connections remain in use
   * meanwhile.
   *
   * @param then runs when the replacement has succeeded or failed
   */
  record Replacing(ConnectionRace race, Runnable then) implements ConnectorPhase {}

  /**
   * Connecting with the new TLS credentials has failed, so the old connections remain in use. The
   * timer {@code retry} starts the next race to replace them.
   */
  record Outdated(Timer retry) implements ConnectorPhase {}

  /** Returns the race that is in flight, or null if there is none. */
  default @Nullable ConnectionRace race() {
    return null;
  }

  /** Returns the timer that starts the next race; null if there is none. */
  default @Nullable Timer retry() {
    return null;
  }
}
