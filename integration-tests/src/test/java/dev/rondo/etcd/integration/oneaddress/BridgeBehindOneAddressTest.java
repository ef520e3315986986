package dev.rondo.etcd.integration.oneaddress;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.CompanionFront;
import dev.rondo.etcd.companion.CompanionMember;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests a program for jetcd that has one address, and no setting of Rondo's. */
@Timeout(120)
class BridgeBehindOneAddressTest {
  private static final ByteSequence KEY = ByteSequence.from("key", UTF_8);

  @ParameterizedTest
  @EnumSource
  void readsReachAllMembersAndAvoidAFrozenFollower(CompanionFront front) throws Exception {
    try (CompanionCluster cluster = CompanionCluster.builder().members(3).front(front).start();
        Client client = Client.builder().endpoints(cluster.frontEndpoint().orElseThrow()).build()) {
      Set<Long> answered = new HashSet<>();
      await().until(() -> answered.add(read(client)) && answered.size() == 3);
      CompanionMember follower =
          cluster.members().stream().filter(member -> !member.isLeader()).findFirst().orElseThrow();

      follower.pause();

      for (int i = 0; i < 6; i++) {
        assertThat(read(client)).isNotEqualTo(follower.id());
      }
    }
  }

  private static long read(Client client) throws Exception {
    return client.getKVClient().get(KEY).get().getHeader().getMemberId();
  }
}
