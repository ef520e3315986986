package dev.rondo.etcd.balancer.monitor;

import dev.rondo.etcd.balancer.health.LivenessSettings;
import java.time.Duration;

/**
 * How long a login may wait before the monitor acts, in ticks.
 *
 * <p>A login costs its member a password hash, and takes seconds when a fleet starts. So it gets
 * more time than other calls, and the steps come in the order of their price: a status probe, a
 * quorum probe, and only then a second hash at another member.
 */
final class LoginPatience {
  /** One password would have been hashed by now, so the member is asked whether it is alive. */
  static final int STATUS_PROBE = LivenessSettings.ticks(Duration.ofMillis(250));

  /** That probe is repeated this seldom, or a fleet would keep busy members from their hashes. */
  static final int STATUS_PROBE_PERIOD = LivenessSettings.ticks(Duration.ofSeconds(2));

  /** The member is asked once whether it has a quorum. */
  static final int QUORUM_PROBE = LivenessSettings.ticks(Duration.ofMillis(400));

  /** The least time for which a member has failed to answer before a login leaves it. */
  static final int MOVE = LivenessSettings.ticks(Duration.ofMillis(500));

  private LoginPatience() {}
}
