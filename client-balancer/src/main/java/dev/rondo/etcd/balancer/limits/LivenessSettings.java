package dev.rondo.etcd.balancer.limits;

import dev.rondo.etcd.balancer.internal.time.Durations;
import java.time.Duration;

/**
 * Defines when a connection is unresponsive.
 *
 * @param quietThreshold how long no data may arrive while a response is due, before the endpoint is
 *     probed
 * @param probeTimeout how long the response to the probe may take if other endpoints respond
 *     meanwhile
 * @param heartbeat how often a member with watches has to confirm that it is current
 */
public record LivenessSettings(Duration quietThreshold, Duration probeTimeout, Duration heartbeat) {
  /** The interval between checks of all connections. */
  public static final Duration TICK = Duration.ofMillis(50);

  /**
   * The probe timeout while no other endpoint responds, because this machine may be disconnected or
   * overloaded.
   */
  private static final Duration LONE_PROBE_TIMEOUT = Duration.ofSeconds(3);

  private static final Duration USUAL_HEARTBEAT = Duration.ofSeconds(1);

  /**
   * A healthy member responds to a health check from memory, so it misses the timeout only if it
   * has no CPU time for all of it.
   */
  public static final LivenessSettings DEFAULT =
      new LivenessSettings(Duration.ofMillis(100), Duration.ofMillis(500));

  /** Creates settings with the usual heartbeat, which is no more frequent than the other probes. */
  public LivenessSettings(Duration quietThreshold, Duration probeTimeout) {
    this(quietThreshold, probeTimeout, Durations.max(quietThreshold, USUAL_HEARTBEAT));
  }

  /** Returns these settings with another heartbeat. */
  public LivenessSettings withHeartbeat(Duration interval) {
    return new LivenessSettings(quietThreshold, probeTimeout, interval);
  }

  public int probeTimeoutTicks() {
    return ticks(probeTimeout);
  }

  /** Returns how long a probe may take if no other endpoint responds meanwhile. */
  public Duration maxProbeTimeout() {
    return Durations.max(probeTimeout, LONE_PROBE_TIMEOUT);
  }

  public int loneProbeTimeoutTicks() {
    return ticks(maxProbeTimeout());
  }

  public static int ticks(Duration duration) {
    return Math.toIntExact(Math.max(1, duration.toMillis() / TICK.toMillis()));
  }
}
