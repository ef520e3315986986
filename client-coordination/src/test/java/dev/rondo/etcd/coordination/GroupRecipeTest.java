package dev.rondo.etcd.coordination;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.simulation.network.NetworkLink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests on simulated time when members are in a group. */
class GroupRecipeTest extends TwoProcesses {
  private final Group seen = second.group("a");
  private final GroupMember member = first.group("a", TTL).join("first", "here");

  @BeforeEach
  void awaitJoined() {
    cluster.advance(MOMENT);
    assertThat(seen.members()).isEqualTo(Map.of("first", "here"));
  }

  @Test
  void aMemberThatLeavesIsGoneAMomentLater() {
    member.close();
    cluster.advance(MOMENT);

    assertThat(seen.members()).isEmpty();
  }

  @Test
  void aMemberThatIsCutOffIsGoneAfterItsTimeToLiveAndReturnsByItself() {
    cutOffFirst();
    Duration untilGone = cluster.runUntil("it is gone", () -> seen.members().isEmpty());
    process.links().forEach(NetworkLink::heal);
    Duration untilBack = cluster.runUntil("it is back", () -> !seen.members().isEmpty());

    assertThat(untilGone).isCloseTo(TTL, ofSeconds(1));
    assertThat(untilBack).isLessThan(ofSeconds(2));
    assertThat(seen.members()).isEqualTo(Map.of("first", "here"));
  }

  @Test
  void nobodyIsMissingWhileAnotherLeaderOfTheClusterIsElected() {
    List<Map<String, String>> told = new ArrayList<>();
    seen.onChange(told::add);

    cluster.leader().kill();
    cluster.advance(ofMinutes(1));

    assertThat(told).containsExactly(Map.of("first", "here"));
  }
}
