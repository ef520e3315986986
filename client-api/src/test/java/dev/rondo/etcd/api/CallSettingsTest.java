package dev.rondo.etcd.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CallSettingsTest {
  @Test
  void defaultsToATenSecondTimeoutAndNonIdempotentWrites() {
    assertThat(CallSettings.DEFAULT)
        .hasToString("CallSettings[timeout=10 s, idempotent=false, waitForReady=true]");
    assertThat(CallSettings.builder().build().timeout()).isEqualTo(Duration.ofSeconds(10));
  }

  @Test
  void withReturnsACopyThatKeepsTheOtherSettings() {
    CallSettings repeating = CallSettings.DEFAULT.with(call -> call.idempotent(true));

    CallSettings patient = repeating.with(call -> call.timeout(Duration.ofMinutes(1)));

    assertThat(patient.isIdempotent()).isTrue();
    assertThat(patient.timeout()).isEqualTo(Duration.ofMinutes(1));
    assertThat(repeating.timeout()).isEqualTo(Duration.ofSeconds(10));
    assertThat(CallSettings.DEFAULT.isIdempotent()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"PT0.000999999S", "PT0S", "PT-1S", "PT8760H0.000000001S"})
  void refusesATimeoutOutOfBounds(Duration timeout) {
    assertThatThrownBy(() -> CallSettings.builder().timeout(timeout))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage(
            "timeout must be between 1 ms and 365 days, but was " + DurationText.of(timeout));
  }

  @ParameterizedTest
  @ValueSource(strings = {"PT0.001S", "PT8760H"})
  void acceptsTheMinimumAndMaximumTimeout(Duration timeout) {
    assertThat(CallSettings.builder().timeout(timeout).build().timeout()).isEqualTo(timeout);
  }

  @Test
  void aNullExecutorClearsTheCustomExecutor() {
    CallSettings own = CallSettings.builder().executor(Runnable::run).build();

    assertThat(own.with(call -> call.executor(null)).executor()).isEmpty();
  }
}
