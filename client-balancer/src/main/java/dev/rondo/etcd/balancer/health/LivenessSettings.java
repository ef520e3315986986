package dev.rondo.etcd.balancer.health;

import java.time.Duration;

/**
 * Defines when a connection is unresponsive.
 *
 * @param quietThreshold how long no data may arrive while a response is due, before the endpoint is
 *     probed
 * @param probeTimeout how long the response to the probe may take if other endpoints respond
 *     meanwhile
 */
public record LivenessSettings(Duration quietThreshold, Duration probeTimeout) {
  /** The interval between checks of all connections. */
  public static final Duration TICK = Duration.ofMillis(50);

  /**
   * The probe timeout while no other endpoint responds, because this machine may be disconnected or
   * overloaded.
   */
  private static final Duration LONE_PROBE_TIMEOUT = Duration.ofSeconds(3);

  /**
   * The probe interval for connections that have only quiet streams. A probe costs etcd about 0.15
   * ms of CPU time, so ten thousand clients that only watch use less than one CPU, spread over the
   * cluster.
   */
  private static final Duration STREAM_PROBE_INTERVAL = Duration.ofSeconds(2);

  /**
   * A healthy member responds to a health check from memory, so it misses the timeout only if it
   * has no CPU time for all of it.
   */
  public static final LivenessSettings DEFAULT =
      new LivenessSettings(Duration.ofMillis(100), Duration.ofMillis(500));

  public int probeTimeoutTicks() {
    return ticks(probeTimeout);
  }

  /** Returns how long a probe may take if no other endpoint responds meanwhile. */
  public Duration maxProbeTimeout() {
    return probeTimeout.compareTo(LONE_PROBE_TIMEOUT) > 0 ? probeTimeout : LONE_PROBE_TIMEOUT;
  }

  int loneProbeTimeoutTicks() {
    return ticks(maxProbeTimeout());
  }

  int streamProbeTicks() {
    return Math.max(ticks(quietThreshold), ticks(STREAM_PROBE_INTERVAL));
  }

  public static int ticks(Duration duration) {
    return Math.toIntExact(Math.max(1, duration.toMillis() / TICK.toMillis()));
  }
}
