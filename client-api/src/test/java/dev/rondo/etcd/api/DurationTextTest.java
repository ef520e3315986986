package dev.rondo.etcd.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DurationTextTest {
  @ParameterizedTest
  @CsvSource({
    "PT0S, 0 s",
    "PT0.000000001S, 0.000001 ms",
    "PT0.2S, 200 ms",
    "PT0.999999999S, 999.999999 ms",
    "PT1S, 1 s",
    "PT1.5S, 1.5 s",
    "PT10S, 10 s",
    "PT1M, 1 min",
    "PT90S, 90 s",
    "PT2M, 2 min",
    "PT2M30.5S, 2 min 30.5 s",
    "PT1H, 1 h",
    "PT1H0.001S, 1 h 1 ms",
    "PT1H30M, 1 h 30 min",
    "P1D, 24 h",
    "P365D, 365 days",
    "PT2500000H, 2500000 h",
    "PT-0.2S, -200 ms",
    "PT-2M, -2 min"
  })
  void printsASettingExactly(Duration duration, String text) {
    assertThat(DurationText.of(duration)).isEqualTo(text);
  }

  @ParameterizedTest
  @CsvSource({
    "PT0S, 0 s",
    "PT0.000123456S, 0.123 ms",
    "PT0.123456789S, 123 ms",
    "PT0.9996S, 1 s",
    "PT3.004512344S, 3 s",
    "PT12.345S, 12.3 s",
    "PT1234.56S, 20 min 35 s"
  })
  void roundsAMeasuredTime(Duration duration, String text) {
    assertThat(DurationText.rounded(duration)).isEqualTo(text);
  }

  @Test
  void printsTheMostExtremeDurationsWithoutOverflow() {
    assertThat(DurationText.of(Duration.ofSeconds(Long.MIN_VALUE)))
        .isEqualTo("-2562047788015215 h 30 min 8 s");
    assertThat(DurationText.rounded(Duration.ofSeconds(Long.MAX_VALUE, 999_999_999)))
        .isEqualTo("2562047788015215 h 30 min 8 s");
  }
}
