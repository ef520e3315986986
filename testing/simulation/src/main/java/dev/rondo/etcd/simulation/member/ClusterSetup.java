package dev.rondo.etcd.simulation.member;

import java.util.Optional;

/**
 * How the members of a simulated cluster are configured.
 *
 * @param version changes only what members report
 * @param maxWatchBytes the size at which members split events into fragments. If a watch has not
 *     asked for that, a larger message ends its stream, as the limit of a proxy does.
 * @param logins empty if authentication is disabled
 */
public record ClusterSetup(
    String version, int members, int maxWatchBytes, Optional<LoginSetup> logins) {
  /** Returns three members with etcd's defaults. */
  public static ClusterSetup of(String version) {
    return new ClusterSetup(version, 3, Integer.MAX_VALUE, Optional.empty());
  }
}
