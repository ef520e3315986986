package dev.rondo.etcd.benchmarks.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.benchmarks.faults.CallPace;
import dev.rondo.etcd.benchmarks.faults.TimedCall.CalledOperation;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FaultSettingsTest {
  @Test
  void theDefaultsSelectTheScenariosOfTheReadmeTable() {
    FaultSettings settings = parse("--rounds=9");

    assertThat(settings.scenarios)
        .map(FaultScenario::toString)
        .containsExactly(
            "a follower is killed",
            "a follower is frozen",
            "a follower is isolated",
            "the leader is killed",
            "the leader is frozen",
            "the leader is isolated",
            "rolling restart");
    assertThat(settings.sizes).containsExactly(2_000);
    assertThat(settings.pace(CalledOperation.WRITE, 2_000, /* isBusy= */ true))
        .contains(CallPace.perSecond(20));
    assertThat(settings.pace(CalledOperation.WRITE, 500_000, /* isBusy= */ true))
        .contains(CallPace.perSecond(4));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      --preset=failover --transport=tls --faults=black-hole --victims=leader | the leader is cut off from its clients
      --preset=late-events --faults=frozen | a follower is frozen
      --preset=late-events --faults=leader-frozen | the leader is frozen
      --preset=slow --rows=late-150 --policies=LEADER_FOR_WRITES | a follower answers 150 ms late
      --preset=one-address --faults=second-fault | a follower is frozen, then the other isolated
      --preset=value-sizes --sizes=100 --faults=follower-killed | a follower is killed
      --preset=picture | the leader is frozen
      """)
  void presetsAcceptAlternativeOptionSpellings(String options, String row) {
    assertThat(parse(options).scenarios).map(FaultScenario::toString).containsExactly(row);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      --faults=kill,flood | --faults must be of follower-killed, follower-stopped,
      --faults=behind --victims=leader | these options leave nothing to measure
      --fronts=envoy | --fronts must be of endpoints, dns, haproxy, gateway, nginx, was envoy
      --clients=Rondo,etcd4j | --clients must be of rondo, exactly-once,
      --rounds=0 | --rounds must be at least 1, was 0
      --round=1 | unknown option --round=1
      --exactly-once=false | --exactly-once takes no value, was false
      --pause-millis=30 | --pause-millis needs --readers or --writers
      --picture=all.svg | --picture needs --faults=leader-frozen
      """)
  void rejectsInvalidOptionsAndExplainsWhy(String options, String message) {
    assertThatThrownBy(() -> parse(options)).hasMessageStartingWith(message);
  }

  private static FaultSettings parse(String options) {
    return new FaultSettings(List.of(options.split(" ", -1)));
  }
}
