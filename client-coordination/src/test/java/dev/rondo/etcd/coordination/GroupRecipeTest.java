package dev.rondo.etcd.coordination;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.simulation.network.NetworkLink;
import dev.rondo.etcd.testing.CapturedLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests on simulated time when a member appears in its group's member list, and when it is removed.
 */
class GroupRecipeTest extends TwoProcesses {
  @RegisterExtension final CapturedLog log = new CapturedLog();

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
  void aPartitionedMemberIsRemovedAfterItsTtlAndRejoinsAutomatically() {
    cutOffFirst();
    Duration untilGone = cluster.runUntil("it is gone", () -> seen.members().isEmpty());
    process.links().forEach(NetworkLink::heal);
    Duration untilBack = cluster.runUntil("it is back", () -> !seen.members().isEmpty());

    assertThat(untilGone).isCloseTo(TTL, ofSeconds(1));
    assertThat(untilBack).isLessThan(ofSeconds(2));
    assertThat(seen.members()).isEqualTo(Map.of("first", "here"));
  }

  @Test
  void membershipIsUnchangedDuringAnEtcdElection() {
    List<Map<String, String>> told = new ArrayList<>();
    seen.onChange(told::add);

    cluster.leader().kill();
    cluster.advance(ofMinutes(1));

    assertThat(told).containsExactly(Map.of("first", "here"));
  }

  @Test
  void aMemberWhoseKeyWasEditedIsGoneAfterItLeaves() {
    List<Map<String, String>> told = new ArrayList<>();
    seen.onChange(told::add);

    kv.put("a/first", "edited");
    member.close();
    cluster.advance(MOMENT);

    assertThat(seen.members()).isEmpty();
    assertThat(told).containsExactly(Map.of("first", "here"), Map.of());
  }

  @Test
  void aMemberRejoinsWhenItsOverwrittenKeyIsDeleted() {
    kv.put("a/first", "edited");
    cluster.advance(MOMENT);
    assertThat(seen.members()).isEmpty();
    assertThat(member.isRegistered()).isFalse();

    kv.delete("a/first");
    cluster.advance(TTL);

    assertThat(seen.members()).isEqualTo(Map.of("first", "here"));
  }

  @Test
  void ignoresAKeyWithAnEmptyNameButAllowsSlashesInNames() {
    kv.put("a/", "", put -> put.ttl(FOREVER));
    seen.join("http://eu/second/", "there");
    cluster.advance(MOMENT);

    assertThat(seen.members()).containsOnlyKeys("first", "http://eu/second/");
  }

  @Test
  void warnsOnceAboutANonMemberKeyAndAgainIfItIsRecreated() {
    seen.onChange(members -> {});

    for (int warnings = 1; warnings <= 2; warnings++) {
      kv.put("a/edited", "secret-value");
      member.update("busy");
      cluster.advance(MOMENT);
      assertThat(seen.members()).isEqualTo(Map.of("first", "busy"));
      kv.delete("a/edited");
      cluster.advance(MOMENT);

      assertThat(log.text().lines().filter(line -> line.contains("WARN")))
          .hasSize(warnings)
          .allSatisfy(
              line ->
                  assertThat(line)
                      .contains("a/edited", "has no lease or no member name")
                      .doesNotContain("secret"));
    }
  }
}
