package dev.rondo.etcd.balancer.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.wire.AlarmMember;
import dev.rondo.etcd.wire.AlarmType;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StatusAlarmsTest {
  private static List<AlarmMember> parse(String error) {
    return StatusAlarms.of(List.of(error));
  }

  @ParameterizedTest
  @CsvSource({
    "'memberID:42 alarm:CORRUPT ', 42, CORRUPT",
    "'memberID:42  alarm:NOSPACE', 42, NOSPACE",
    "'memberID:18446744073709551615 alarm:CORRUPT', -1, CORRUPT",
    "'alarm:CORRUPT ', 0, CORRUPT"
  })
  void readsTheMemberAndTheTypeOfAnAlarm(String error, long memberId, AlarmType type) {
    assertThat(parse(error))
        .containsExactly(AlarmMember.newBuilder().setMemberID(memberId).setAlarm(type).build());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "etcdserver: no leader", "memberID:42 alarm:3", "memberID:x alarm:CORRUPT"})
  void ignoresOtherErrors(String error) {
    assertThat(parse(error)).isEmpty();
  }
}
