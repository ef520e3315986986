package dev.rondo.etcd.integration.failover;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.integration.AllConnected;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that reads avoid a slow follower and return to it. The simulation checks the times. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#partitionable")
@Timeout(180)
class SlowFollowerTest {
  @Parameter EtcdBackend backend;

  @Test
  void oneThatAnswersLate() {
    check(
        member -> member.delayClients(Duration.ofMillis(300)),
        member -> member.delayClients(Duration.ZERO));
  }

  @Test
  void oneThatIsThrottled() {
    check(
        member -> member.throttle(Duration.ofMillis(40), Duration.ofMillis(400)),
        EtcdMember::unthrottle);
  }

  private void check(Consumer<EtcdMember> slowDown, Consumer<EtcdMember> recover) {
    try (EtcdCluster cluster = backend.cluster().members(3).proxied().start();
        Connection connection =
            Connection.builder()
                .endpoints(cluster.endpoints())
                .liveness(PATIENCE, PATIENCE)
                .build()) {
      await().until(() -> AllConnected.of(connection));
      EtcdMember follower = cluster.followers().get(0);
      MemberId id = MemberId.of(follower.id());

      slowDown.accept(follower);
      await()
          .untilAsserted(
              () -> {
                assertThat(answering(connection)).doesNotContain(id);
                assertThat(connection.endpoints())
                    .filteredOn(status -> status.slowBy().isPresent())
                    .flatExtracting(status -> status.member().stream().toList())
                    .contains(id);
              });
      recover.accept(follower);

      await().untilAsserted(() -> assertThat(answering(connection)).contains(id));
    }
  }

  private static List<MemberId> answering(Connection connection) {
    KvClient kv = KvClient.over(connection);
    return Stream.generate(() -> kv.get(KeyRange.key("a")).header().memberId()).limit(12).toList();
  }
}
