package dev.rondo.etcd.benchmarks.shortfaults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class StopLogTest {
  @Test
  void measuresTheLastStopInTheTimeFormatsOfOldAndNewVersions() {
    var log =
        new StopLog(
            List.of(
                line("00.000Z", "closing etcd server"),
                line("07.000Z", "leadership transfer starting"),
                line("20.250+0100", "closing etcd server"),
                line("21.252500+0100", "leadership transfer starting"),
                line("21.300000+0100", "leadership transfer finished")));

    assertThat(log.waitMillis()).isEqualTo(1002.5);
  }

  private static String line(String seconds, String message) {
    return "{\"level\":\"info\",\"ts\":\"2027-01-04T10:00:%s\",\"msg\":\"%s\"}"
        .formatted(seconds, message);
  }
}
