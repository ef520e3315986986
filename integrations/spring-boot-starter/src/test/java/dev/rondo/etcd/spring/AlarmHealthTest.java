package dev.rondo.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.spring.autoconfigure.EtcdHealthAutoConfiguration;
import dev.rondo.etcd.testing.Slow;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;

@Slow
class AlarmHealthTest {
  private static final int QUOTA = 200_000;

  @Test
  void aNoSpaceAlarmShowsInTheDetailsWhileTheStatusStaysUp() {
    try (CompanionCluster cluster = CompanionCluster.builder().quota(QUOTA).start();
        Shop shop = Shop.start(Shop.importing(cluster.endpoints()).sources(WithHealth.class))) {
      HealthIndicator indicator = shop.context().getBean(HealthIndicator.class);
      String member = shop.etcd().cluster().list().get(0).id().toString();
      assertThat(indicator.health().getDetails()).doesNotContainKey("alarms");

      assertThatThrownBy(() -> shop.etcd().kv().put("large", "x".repeat(QUOTA)))
          .isInstanceOf(EtcdException.class);

      await()
          .untilAsserted(
              () ->
                  assertThat(indicator.health().getDetails())
                      .containsEntry(
                          "alarms", List.of(Map.of("alarm", "NOSPACE", "member", member))));
      assertThat(indicator.health().getStatus()).isEqualTo(Status.UP);
    }
  }

  @ImportAutoConfiguration(EtcdHealthAutoConfiguration.class)
  static class WithHealth {}
}
