package dev.rondo.etcd.benchmarks.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.benchmarks.Contestant;
import java.util.List;
import org.junit.jupiter.api.Test;

class FailoverSettingsTest {
  @Test
  void allRowsAreMeasuredUnlessTold() {
    assertThat(new FailoverSettings(List.of()).rows()).hasSize(14);
    assertThat(
            new FailoverSettings(List.of("--transport=tls", "--faults=freeze,rolling-restart"))
                .rows())
        .extracting(FailoverRow::toString)
        .containsExactly(
            "TLS, SIGSTOP, follower", "TLS, SIGSTOP, leader", "TLS, rolling restart, each in turn");
  }

  @Test
  void saysWhatIsAllowed() {
    assertThatThrownBy(() -> new FailoverSettings(List.of("--faults=kill,flood")))
        .hasMessage("--faults must be of kill, freeze, black-hole, rolling-restart, was flood");
    assertThatThrownBy(() -> new FailoverSettings(List.of("--victims=each")))
        .hasMessage("--victims must be of follower, leader, was each");
    assertThatThrownBy(() -> new FailoverSettings(List.of("--rounds=0")))
        .hasMessage("--rounds must be at least 1, was 0");
    assertThatThrownBy(() -> new FailoverSettings(List.of("--round=1")))
        .hasMessageStartingWith("unknown option --round=1\noptions:");
    FailoverSettings etcd4j = new FailoverSettings(List.of("--clients=Rondo,etcd4j"));
    assertThatThrownBy(() -> etcd4j.clients(List.of(Contestant.java("Rondo", "", ""))))
        .hasMessage("--clients must be of Rondo, was etcd4j");
  }
}
