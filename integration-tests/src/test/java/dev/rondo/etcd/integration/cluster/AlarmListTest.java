package dev.rondo.etcd.integration.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.cluster.maintenance.Alarm;
import dev.rondo.etcd.cluster.maintenance.AlarmType;
import dev.rondo.etcd.integration.WireMember;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.wire.AlarmRequest;
import io.etcd.jetcd.Client;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Lists the alarms on an etcd version that the request for them can damage (etcd issue 14382). */
@Timeout(120)
class AlarmListTest {
  private static final int SNAPSHOT_COUNT = 20;

  private final EtcdCluster cluster =
      EtcdBackend.ofVersion("3.5.4").cluster().flag("--snapshot-count=" + SNAPSHOT_COUNT).start();
  private final EtcdMember member = cluster.member(0);

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void aMemberRestartsAfterItsAlarmsWerePolled() {
    try (Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      assertRestartsAfter(() -> assertThat(etcd.maintenance().alarms()).isEmpty());
    }
  }

  @Test
  void aMemberRestartsAfterTheBridgeHasPolledItsAlarms() {
    try (Client client = Client.builder().endpoints(member.endpoint()).build()) {
      assertRestartsAfter(
          () ->
              assertThat(client.getMaintenanceClient().listAlarms().join().getAlarms()).isEmpty());
    }
  }

  private void assertRestartsAfter(Runnable poll) {
    long index = member.status().getRaftIndex();
    for (int i = 0; i < 3 * SNAPSHOT_COUNT; i++) {
      poll.run();
    }
    assertThat(member.status().getRaftIndex()).as("no entries in the Raft log").isEqualTo(index);

    member.kill();
    member.restart();

    member.awaitReady();
  }

  @Test
  void theListHasAnAlarmUntilItIsDisarmed() {
    try (WireMember wire = WireMember.of(member.endpoint());
        Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build();
        Client client = Client.builder().endpoints(member.endpoint()).build()) {
      var unused =
          wire.maintenance()
              .alarm(
                  AlarmRequest.newBuilder()
                      .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                      .setAlarm(dev.rondo.etcd.wire.AlarmType.NOSPACE)
                      .setMemberID(member.id())
                      .build());
      Alarm alarm = new Alarm(MemberId.of(member.id()), AlarmType.NOSPACE);

      assertThat(etcd.maintenance().alarms()).containsExactly(alarm);
      assertThat(client.getMaintenanceClient().listAlarms().join().getAlarms())
          .singleElement()
          .matches(listed -> listed.getMemberId() == member.id());
      etcd.maintenance().disarm(alarm);
      assertThat(etcd.maintenance().alarms()).isEmpty();
    }
  }
}
