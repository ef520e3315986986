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
}
