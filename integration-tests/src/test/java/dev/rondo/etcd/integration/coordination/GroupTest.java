package dev.rondo.etcd.integration.coordination;

import static dev.rondo.etcd.lease.BoundKey.State.BOUND;
import static dev.rondo.etcd.lease.BoundKey.State.PENDING;
import static dev.rondo.etcd.lease.BoundKey.State.TAKEN;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.coordination.Group;
import dev.rondo.etcd.coordination.GroupMember;
import dev.rondo.etcd.integration.SharedCluster;
import dev.rondo.etcd.lease.BoundKey;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests groups and counters while the cluster is healthy. */
@ParameterizedClass
@MethodSource("dev.rondo.etcd.integration.SharedCluster#ofThree")
class GroupTest {
  @Parameter SharedCluster given;
  private Etcd etcd;

  @BeforeEach
  void connect() {
    etcd = Etcd.builder().endpoints(given.cluster().endpoints()).build();
  }

  @AfterEach
  void close() {
    etcd.kv().delete(KeyRange.all());
    etcd.close();
  }

  @Test
  void tracksMembersAsTheyJoinUpdateAndLeave() {
    try (Group group = etcd.namespace("tenant/").coordination().group("workers")) {
      List<Map<String, String>> seen = new CopyOnWriteArrayList<>();
      group.onChange(seen::add);
      GroupMember first = group.join("a", "idle");
      GroupMember second = group.join("b", "idle");
      await().until(() -> group.members().equals(Map.of("a", "idle", "b", "idle")));
      assertThat(etcd.kv().get("tenant/workers/a")).isPresent();

      first.update("busy");
      await().until(() -> group.members().equals(Map.of("a", "busy", "b", "idle")));
      first.close();
      second.close();

      await().until(() -> group.members().isEmpty());
      await().until(() -> seen.get(seen.size() - 1).isEmpty());
      assertThat(seen).startsWith(Map.of()).contains(Map.of("a", "busy", "b", "idle"));
    }
  }

  @Test
  void aMemberThatLostItsLeaseIsRegisteredAgain() {
    try (Group group = etcd.coordination().group("workers", ofSeconds(5))) {
      GroupMember member = group.join("a", "idle");
      await().until(() -> group.members().size() == 1);

      etcd.leases().revoke(etcd.kv().get("workers/a").orElseThrow().lease());

      await().until(() -> etcd.kv().get("workers/a").isPresent());
      await().until(() -> group.members().size() == 1);
      member.close();
    }
  }

  @Test
  void aMemberWhoseKeyWasDeletedIsRegisteredAgain() {
    List<BoundKey.State> states = new CopyOnWriteArrayList<>();
    try (Group group = etcd.namespace("tenant/").coordination().group("workers");
        GroupMember member = group.join("a", "idle")) {
      member.onKeyStateChange(key -> states.add(key.state()));

      etcd.kv().delete("tenant/workers/a");

      await().until(() -> etcd.kv().get("tenant/workers/a").isPresent());
      await().untilAsserted(() -> assertThat(states).containsExactly(PENDING, BOUND));
      assertThat(member.isRegistered()).isTrue();
    }
  }

  @Test
  void aDisplacedMemberRegistersAgainAfterTheMemberWithTheSameNameLeaves() {
    List<BoundKey.State> states = new CopyOnWriteArrayList<>();
    try (Group group = etcd.coordination().group("workers");
        GroupMember first = group.join("a", "first")) {
      first.onKeyStateChange(key -> states.add(key.state()));

      try (GroupMember second = group.join("a", "second")) {
        await().until(() -> !first.isRegistered());
        assertThat(second.isRegistered()).isTrue();
        await().until(() -> group.members().equals(Map.of("a", "second")));
      }

      await().until(() -> group.members().equals(Map.of("a", "first")));
      await().untilAsserted(() -> assertThat(states).containsExactly(TAKEN, PENDING, BOUND));
    }
  }
}
