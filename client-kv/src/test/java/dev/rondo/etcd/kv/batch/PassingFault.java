package dev.rondo.etcd.kv.batch;

import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** A fault of simulated members, which lasts until they are healed. */
enum PassingFault {
  NONE(cluster -> List.of(), member -> {}),
  FOLLOWER_FROZEN(PassingFault::follower, SimulatedMember::freeze),
  FOLLOWER_KILLED(PassingFault::follower, SimulatedMember::kill),
  FOLLOWER_ISOLATED(PassingFault::follower, SimulatedMember::isolate),
  FOLLOWER_SLOW(PassingFault::follower, PassingFault::slowDown),
  LEADER_FROZEN(PassingFault::leader, SimulatedMember::freeze),
  LEADER_KILLED(PassingFault::leader, SimulatedMember::kill),
  LEADER_ISOLATED(PassingFault::leader, SimulatedMember::isolate),
  LEADER_SLOW(PassingFault::leader, PassingFault::slowDown),
  CLUSTER_AWAY(SimulatedCluster::members, SimulatedMember::kill);

  @SuppressWarnings("ImmutableEnumChecker") // the functions are stateless
  private final Function<SimulatedCluster, List<SimulatedMember>> victims;

  @SuppressWarnings("ImmutableEnumChecker")
  private final Consumer<SimulatedMember> strike;

  PassingFault(
      Function<SimulatedCluster, List<SimulatedMember>> victims, Consumer<SimulatedMember> strike) {
    this.victims = victims;
    this.strike = strike;
  }

  void begin(SimulatedCluster cluster) {
    victims.apply(cluster).forEach(strike);
  }

  private static List<SimulatedMember> follower(SimulatedCluster cluster) {
    return List.of(cluster.followers().get(0));
  }

  private static List<SimulatedMember> leader(SimulatedCluster cluster) {
    return List.of(cluster.leader());
  }

  private static void slowDown(SimulatedMember member) {
    member.delayClients(Duration.ofMillis(100));
  }
}
