package dev.rondo.etcd.seeds.progress;

import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.simulation.member.ClusterSetup;
import dev.rondo.etcd.simulation.member.LoginSetup;
import dev.rondo.etcd.simulation.network.Addressing;

/** The settings of a client and its cluster that decide which times of the manual apply. */
public record ClientTraits(
    ClusterSetup cluster,
    Addressing front,
    boolean hasOneFault,
    PickPolicy policy,
    boolean isExactlyOnce,
    ClientLoad load) {
  /**
   * Returns whether the times hold during faults. With one address they do only for a first fault:
   * chance decides when the client finds a member again, and which one gets a request.
   */
  boolean hasTimes() {
    return front == Addressing.ENDPOINTS || (hasOneFault && front != Addressing.REQUESTS);
  }

  /** Returns the milliseconds that distances add to one request at a follower. */
  long distance() {
    return load.roundTrip().plus(cluster.peerRoundTrip().multipliedBy(2)).toMillis();
  }

  boolean logsIn() {
    return cluster.logins().isPresent();
  }

  /**
   * Returns whether a stream may wait for reads that check the history of a watch. See
   * decisions/watch.md, Compactions.
   */
  boolean checksHistory() {
    return cluster.version().startsWith("3.4.")
        || cluster.version().startsWith("3.5.")
        || mayNotKnowStatus();
  }

  /** Returns whether the client learns the leader and the version only while its token is valid. */
  boolean mayNotKnowStatus() {
    return cluster.logins().filter(LoginSetup::isStrict).isPresent();
  }

  boolean needsFragments() {
    return cluster.maxWatchBytes() < Integer.MAX_VALUE;
  }

  /** A client with a token may not know the leader, or prefer a member that knows the token. */
  boolean writesToLeader() {
    return policy != PickPolicy.ROUND_ROBIN && policy != PickPolicy.LEAST_BUSY && !logsIn();
  }

  boolean readsFromLeader() {
    return policy == PickPolicy.LEADER_FIRST;
  }
}
