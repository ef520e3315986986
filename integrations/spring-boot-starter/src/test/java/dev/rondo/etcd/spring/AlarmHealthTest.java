package dev.rondo.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.cluster.maintenance.Alarm;
import dev.rondo.etcd.cluster.maintenance.AlarmType;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.spring.autoconfigure.EtcdHealthAutoConfiguration;
import dev.rondo.etcd.spring.config.ConfigStatus;
import dev.rondo.etcd.spring.config.EtcdImport;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.wire.AlarmRequest;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.net.URI;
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

  @Test
  void theConfigurationStaysButIsNotCurrentWhileAllReadsMayBeDamaged() {
    try (CompanionCluster cluster = CompanionCluster.builder().start();
        Shop shop = Shop.start(Shop.importing(cluster.endpoints()))) {
      EtcdImport imported = EtcdImport.of(shop.context()).orElseThrow();
      shop.etcd().kv().put("config/shop/limits.max", "5");
      shop.awaitMax(5);
      MemberId only = shop.etcd().cluster().list().get(0).id();

      raiseCorruptAlarm(cluster, only);
      assertThatThrownBy(() -> shop.etcd().kv().put("key", "")).isInstanceOf(EtcdException.class);

      await().until(() -> imported.status().state() != ConfigStatus.State.CURRENT);
      assertThat(shop.limits().max()).isEqualTo(5);
      shop.etcd().maintenance().disarm(new Alarm(only, AlarmType.CORRUPT));
      await().until(() -> imported.status().state() == ConfigStatus.State.CURRENT);
    }
  }

  private static void raiseCorruptAlarm(CompanionCluster cluster, MemberId member) {
    String target = URI.create(cluster.endpoints().get(0)).getAuthority();
    ManagedChannel channel = ManagedChannelBuilder.forTarget(target).usePlaintext().build();
    try {
      var unused =
          MaintenanceGrpc.newBlockingStub(channel)
              .alarm(
                  AlarmRequest.newBuilder()
                      .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                      .setAlarm(dev.rondo.etcd.wire.AlarmType.CORRUPT)
                      .setMemberID(member.value())
                      .build());
    } finally {
      channel.shutdownNow();
    }
  }

  @ImportAutoConfiguration(EtcdHealthAutoConfiguration.class)
  static class WithHealth {}
}
