package dev.rondo.etcd.coordination;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.simulation.ApplicationThread;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests that, while etcd cannot respond, the waits for closing several campaigns, group members or
 * locks do not add up.
 */
class CloseTimesTest extends TwoProcesses {
  @Test
  void campaignsWaitOnceForAClusterThatIsDown() {
    List<Campaign> campaigns = Stream.of("a", "b", "c").map(this::lead).toList();
    cluster.members().forEach(SimulatedMember::kill);

    assertThat(cluster.time(() -> campaigns.forEach(Campaign::close)))
        .isBetween(ofSeconds(2), ofMillis(2_500));
    assertThat(cluster.time(connection::close)).isZero();
  }

  @Test
  void withoutAQuorumClosingGroupMembersWaitsAtMostAboutOneTtl() {
    Group group = first.group("workers", ofSeconds(10));
    List<GroupMember> members = Stream.of("a", "b", "c").map(name -> group.join(name, "")).toList();
    cluster.followers().forEach(SimulatedMember::kill);

    assertThat(cluster.time(() -> members.forEach(GroupMember::close)))
        .isLessThanOrEqualTo(ofSeconds(11));
  }

  @Test
  void withoutAQuorumTheClientGivesAllReleasesTwoSeconds() {
    List<HeldLock> locks =
        Stream.of("a", "b").map(name -> first.lock(name).acquire(FOREVER)).toList();
    cluster.followers().forEach(SimulatedMember::kill);

    var unused = locks.stream().map(HeldLock::closeAsync).toList();

    assertThat(cluster.time(connection::close)).isEqualTo(ofSeconds(2));
  }

  private Campaign lead(String name) {
    Campaign campaign =
        first
            .withTtl(ofMinutes(1))
            .election(name)
            .startCampaign(
                "me",
                leadership -> Calls.over(connection).scheduler().sleep(FOREVER),
                ApplicationThread.executor(cluster.loop(), process));
    cluster.runUntil("the leadership", () -> campaign.leadership().isPresent());
    return campaign;
  }
}
