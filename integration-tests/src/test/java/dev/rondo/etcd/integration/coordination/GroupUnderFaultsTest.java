package dev.rondo.etcd.integration.coordination;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.coordination.Group;
import dev.rondo.etcd.coordination.GroupMember;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.timing.Figure;
import dev.rondo.etcd.testing.timing.Measured;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Restarts the members of a group, and those of the cluster. */
@FullRun.Scenarios
@Measured
class GroupUnderFaultsTest {
  private static final int MEMBERS = 100;
  private static final Duration TTL = ofSeconds(10);

  /** Measures for how long members are missing. The group calls it from one thread at a time. */
  private static final class Absences {
    private final Map<String, Long> missingSince = new HashMap<>();
    private Duration longest = Duration.ZERO;

    synchronized void update(Map<String, String> members) {
      long now = System.nanoTime();
      for (int i = 0; i < MEMBERS; i++) {
        String name = name(i);
        if (!members.containsKey(name)) {
          missingSince.putIfAbsent(name, now);
        } else if (missingSince.containsKey(name)) {
          Duration absence = Duration.ofNanos(now - missingSince.remove(name));
          longest = absence.compareTo(longest) > 0 ? absence : longest;
        }
      }
    }

    synchronized Duration longest() {
      return longest;
    }
  }

  private static String name(int member) {
    return "member-" + member;
  }

  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#all")
  void noGroupMemberIsMissingForLongerThanTheTtl(EtcdBackend backend) {
    try (var cluster = backend.cluster().members(3).start();
        var etcd = Etcd.builder().endpoints(cluster.endpoints()).build();
        Group group = etcd.coordination().group("group", TTL)) {
      GroupMember[] members =
          IntStream.range(0, MEMBERS)
              .mapToObj(i -> group.join(name(i), "first"))
              .toArray(GroupMember[]::new);
      await().until(() -> group.members().size() == MEMBERS);
      Absences absences = new Absences();
      group.onChange(absences::update);

      for (int i = 0; i < MEMBERS; i++) {
        members[i].close();
        members[i] = group.join(name(i), "second");
      }
      for (EtcdMember member : cluster.members()) {
        member.kill();
        member.restart();
        member.awaitReady();
      }

      await().until(() -> group.members().size() == MEMBERS);
      new Figure(backend + ", longest absence of a member", TTL).check(absences.longest());
      Map<String, String> stored = new HashMap<>();
      etcd.kv()
          .get(KeyRange.prefix("group/"))
          .kvs()
          .forEach(kv -> stored.put(kv.key().utf8().substring(6), kv.value().utf8()));
      assertThat(group.members()).isEqualTo(stored).containsValue("second").hasSize(MEMBERS);
    }
  }
}
