package dev.rondo.etcd.balancer.monitor;

import dev.rondo.etcd.balancer.health.Freshness;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.internal.ReadableKey;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.limits.LivenessSettings;
import dev.rondo.etcd.balancer.transport.AttemptStream;
import dev.rondo.etcd.balancer.transport.EndpointConnection;
import dev.rondo.etcd.balancer.transport.MonitoredStream;
import java.time.Duration;

/**
 * Has a member confirm at intervals that it is current, while streams rely on it. A quiet watch
 * looks the same at a member that has stopped applying changes. Calls that confirm it put the next
 * heartbeat off.
 *
 * <p>Runs in gRPC's synchronization context.
 */
final class Heartbeat {
  /** A heartbeat that has failed is repeated after this time at the latest. */
  private static final Duration RETRY = Duration.ofSeconds(1);

  private final Scheduler scheduler;
  private final Duration interval;
  private long pause; // the interval and a little more, so that clients do not beat in step

  Heartbeat(Scheduler scheduler, Duration interval) {
    this.scheduler = scheduler;
    this.interval = interval;
    this.pause = interval.toNanos();
  }

  /** Returns whether a stream relies on the member of a connection. */
  static boolean isNeeded(EndpointConnection connection) {
    for (AttemptStream attempt : connection.attempts()) {
      if (needsHeartbeat(attempt, connection.health())) {
        return true;
      }
    }
    return false;
  }

  /** A renewal that is answered shows all that its stream needs, unless etcd is old. */
  private static boolean needsHeartbeat(AttemptStream attempt, MemberHealth health) {
    MonitoredStream stream = attempt.attempt().monitoredStream();
    return stream != null && (!stream.isRenewal() || health.freshness().mayRenewWhenDeposed());
  }

  /** Sends a heartbeat if one is due, and decides whether the member is stale. */
  void check(MonitoredConnection member, int tick) {
    AttemptStream oldest = null;
    ReadableKey key = null;
    for (AttemptStream attempt : member.connection().attempts()) {
      MonitoredStream stream = attempt.attempt().monitoredStream();
      if (stream != null && needsHeartbeat(attempt, member.health())) {
        oldest = oldest == null || attempt.age(tick) > oldest.age(tick) ? attempt : oldest;
        key = key == null ? stream.readableKey() : key;
      }
    }
    member.freshness().tick(oldest == null ? -1 : oldest.age(tick)); // before the next one waits
    if (oldest != null && isDue(member)) {
      member.prober().heartbeat(key);
      pause = nextPause();
    }
  }

  private boolean isDue(MonitoredConnection member) {
    if (!member.prober().canConfirmQuorum() || member.health().quorum().isProbeInFlight()) {
      return false;
    }
    Freshness freshness = member.freshness();
    long now = scheduler.nanoTime();
    if (freshness.isAwaited()) {
      return now - freshness.probedAt() >= Math.min(pause, RETRY.toNanos());
    }
    return nanosUntilNext(member.connection()) <= 0;
  }

  /**
   * Returns the time until the next regular heartbeat; {@link Long#MAX_VALUE} if none is needed.
   */
  long nanosUntilNext(EndpointConnection connection) {
    long now = scheduler.nanoTime();
    long unconfirmed = now - connection.health().freshness().currentAt();
    long left = Long.MAX_VALUE;
    for (AttemptStream attempt : connection.attempts()) {
      if (needsHeartbeat(attempt, connection.health())) {
        left = Math.min(left, pause - Math.min(unconfirmed, now - attempt.startNanos()));
      }
    }
    return left;
  }

  /**
   * Adds 5 to 10 %, in whole ticks. So the heartbeats and the rare other probes stay within the
   * rate. An interval below one second gets one tick or none.
   */
  private long nextPause() {
    int extraTicks = LivenessSettings.ticks(interval) / 20;
    return interval
        .plus(
            LivenessSettings.TICK.multipliedBy(
                extraTicks + scheduler.random().nextInt(Math.max(1, extraTicks) + 1)))
        .toNanos();
  }
}
