package dev.rondo.etcd.examples.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.CompanionMember;
import dev.rondo.etcd.companion.activity.ClusterEvent;
import dev.rondo.etcd.companion.activity.ClusterEventType;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that the demo does what the README says. */
class FailoverDemoTest {
  @Test
  void killsTheLeaderEvenIfOnlyFollowersAnswerTheClient() throws InterruptedException {
    try (CompanionCluster cluster = CompanionCluster.builder().members(3).start()) {
      CompanionMember first = cluster.awaitLeader();
      List<String> followers =
          cluster.members().stream()
              .filter(member -> !member.equals(first))
              .map(CompanionMember::endpoint)
              .toList();

      try (Etcd etcd = Etcd.builder().endpoints(followers).build()) {
        Failover.survive(cluster, etcd, new Story());
      }

      List<ClusterEvent> events = cluster.events();
      List<ClusterEvent> kills = ofType(ClusterEventType.KILLED, events);
      assertThat(kills).hasSize(1);
      List<ClusterEvent> elections =
          ofType(ClusterEventType.ELECTED, events.subList(0, events.indexOf(kills.get(0))));
      assertThat(kills.get(0).member()).isEqualTo(elections.get(elections.size() - 1).member());
    }
  }

  private static List<ClusterEvent> ofType(ClusterEventType type, List<ClusterEvent> events) {
    return events.stream().filter(event -> event.type() == type).toList();
  }
}
