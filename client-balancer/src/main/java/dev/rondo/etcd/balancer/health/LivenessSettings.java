package dev.rondo.etcd.balancer.health;

import dev.rondo.etcd.balancer.internal.runtime.Durations;
import java.time.Duration;

/**
 * The application's settings for detecting unresponsive and lagging members. {@link Limits} derives
 * its thresholds from them.
 *
 * @param quietThreshold how long a member may send no data, while the client is waiting for a
 *     response, before the client probes it
 * @param probeTimeout how long that probe may be unanswered, while other members respond, before
 *     the client disconnects
 * @param heartbeat the interval of the watch heartbeat, with which the member that serves the
 *     watches confirms that it is up to date
 */
public record LivenessSettings(Duration quietThreshold, Duration probeTimeout, Duration heartbeat) {

  private static final Duration USUAL_HEARTBEAT = Duration.ofSeconds(1);

  /**
   * The default settings. The probe timeout is several times what a healthy member on a busy
   * machine needs for a status probe. It is enough even if the disk is slow, because a member
   * answers gRPC health checks from memory, and an answered health check postpones the disconnect.
   *
   * <p>A longer timeout would cause fewer needless disconnects on a network that loses packets. But
   * the client would start to reconnect later, and would keep sending plain writes into a dead
   * connection for longer. Writes that were already sent wait for {@link Limits#retransmissions}
   * anyway.
   */
  public static final LivenessSettings DEFAULT =
      new LivenessSettings(Duration.ofMillis(100), Duration.ofMillis(500));

  /**
   * Creates settings with the default watch heartbeat interval, or with the quiet threshold as the
   * interval if that is longer.
   */
  public LivenessSettings(Duration quietThreshold, Duration probeTimeout) {
    this(quietThreshold, probeTimeout, Durations.max(quietThreshold, USUAL_HEARTBEAT));
  }

  /** Returns a copy of these settings with a different watch heartbeat interval. */
  public LivenessSettings withHeartbeat(Duration interval) {
    return new LivenessSettings(quietThreshold, probeTimeout, interval);
  }
}
