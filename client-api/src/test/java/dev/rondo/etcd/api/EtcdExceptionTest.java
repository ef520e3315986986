package dev.rondo.etcd.api;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class EtcdExceptionTest {
  @Test
  void reportsTheOperationTheEndpointAndTheAttempts() {
    var cause = new IllegalStateException("below");
    var call = new EtcdException.Call("put", "https://10.0.0.1:2379", 3);

    var failure =
        EtcdException.of(
            Code.NO_SPACE, WriteOutcome.NOT_APPLIED, call, "database space exceeded", cause);

    assertThat(failure)
        .hasMessage("put: database space exceeded [endpoint https://10.0.0.1:2379, attempts 3]")
        .hasCause(cause);
    assertThat(failure.code()).isEqualTo(Code.NO_SPACE);
    assertThat(failure.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
    assertThat(failure.operation()).isEqualTo("put");
    assertThat(failure.endpoint()).contains("https://10.0.0.1:2379");
    assertThat(failure.attempts()).isEqualTo(3);
  }

  @ParameterizedTest
  @EnumSource(Code.class)
  void forTestCreatesAFailureThatWasNotApplied(Code code) {
    EtcdException failure = EtcdException.forTest(code);

    assertThat(failure)
        .isExactlyInstanceOf(EtcdException.class)
        .hasMessage("test: simulated failure with code " + code);
    assertThat(failure.code()).isEqualTo(code);
    assertThat(failure.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
  }

  @Test
  void forTestCreatesAnOutcomeUnknownExceptionForAnUnknownOutcome() {
    EtcdException failure = EtcdException.forTest(Code.DEADLINE_EXCEEDED, WriteOutcome.UNKNOWN);

    assertThat(failure).isInstanceOf(OutcomeUnknownException.class);
    assertThat(failure.code()).isEqualTo(Code.DEADLINE_EXCEEDED);
    assertThat(failure.outcome()).isEqualTo(WriteOutcome.UNKNOWN);
  }

  @Test
  void saysThatNoEndpointWasReached() {
    var call = new EtcdException.Call("get", null, 1);

    var failure =
        EtcdException.of(Code.UNAVAILABLE, WriteOutcome.NOT_APPLIED, call, "no luck", null);

    assertThat(failure).hasMessage("get: no luck [no endpoint, attempts 1]").hasNoCause();
    assertThat(failure.endpoint()).isEmpty();
    assertThat(failure.reason()).isEqualTo("no luck");
  }

  @Test
  void omitsTheEndpointFromTheMessageIfNoAttemptWasMade() {
    var failure = EtcdException.of(Code.CLOSED, WriteOutcome.NOT_APPLIED, "lock", "no luck", null);

    assertThat(failure).hasMessage("lock: no luck");
  }

  @Test
  void takesTheEndpointAndTheAttemptsFromTheCallThatCausedIt() {
    var call = new EtcdException.Call("get", "http://10.0.0.1:2379", 2);
    var cause = EtcdException.of(Code.NO_LEADER, WriteOutcome.NOT_APPLIED, call, "refused", null);

    var failure =
        EtcdException.of(Code.NO_LEADER, WriteOutcome.UNKNOWN, "lease grant", "no answer", cause);

    assertThat(failure)
        .hasMessage("lease grant: no answer [endpoint http://10.0.0.1:2379, attempts 2]")
        .hasCause(cause);
  }

  @Test
  void outcomeUnknownExceptionIsAnEtcdExceptionWithAnUnknownOutcome() {
    var call = new EtcdException.Call("txn", "http://10.0.0.1:2379", 1);

    var failure = new OutcomeUnknownException(Code.UNAVAILABLE, call, "connection lost", null);

    assertThat(failure).isInstanceOf(EtcdException.class);
    assertThat(failure.outcome()).isEqualTo(WriteOutcome.UNKNOWN);
  }
}
