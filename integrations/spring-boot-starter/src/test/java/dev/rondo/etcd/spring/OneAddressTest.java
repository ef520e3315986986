package dev.rondo.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.CompanionFront;
import dev.rondo.etcd.testing.Slow;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests an application that has one address for three members. */
@Slow
class OneAddressTest {
  @Test
  void reachesAllMembersBehindALoadBalancerByDefault() {
    try (CompanionCluster cluster =
            CompanionCluster.builder().members(3).front(CompanionFront.CONNECTIONS).start();
        var shop = Shop.importing(List.of(cluster.frontEndpoint().orElseThrow())).run()) {
      Etcd etcd = shop.getBean(Etcd.class);

      await()
          .untilAsserted(
              () -> assertThat(etcd.connection().endpoints().get(0).members()).hasSize(3));
    }
  }
}
