package dev.rondo.etcd.simulation.member;

import java.time.Duration;
import java.util.Optional;

/**
 * How the members of a simulated cluster are configured.
 *
 * @param version changes only what members report
 * @param maxWatchBytes the size at which members split events into fragments. If a watch has not
 *     asked for that, a larger message ends its stream, as the limit of a proxy does.
 * @param logins empty if authentication is disabled
 * @param peerRoundTrip between any two members
 * @param age how many entries Raft's log has had before the simulation begins
 */
public record ClusterSetup(
    String version,
    int members,
    int maxWatchBytes,
    Optional<LoginSetup> logins,
    Duration peerRoundTrip,
    int age) {
  /** Describes a new cluster whose members are next to each other. */
  public ClusterSetup(String version, int members, int maxWatchBytes, Optional<LoginSetup> logins) {
    this(version, members, maxWatchBytes, logins, Duration.ZERO, 0);
  }

  /** Returns three members with etcd's defaults. */
  public static ClusterSetup of(String version) {
    return new ClusterSetup(version, 3, Integer.MAX_VALUE, Optional.empty());
  }

  /** Returns this setup with authentication enabled. */
  public ClusterSetup withLogins(LoginSetup enabled) {
    return new ClusterSetup(
        version, members, maxWatchBytes, Optional.of(enabled), peerRoundTrip, age);
  }
}
