package dev.rondo.etcd.companion.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnitTextTest {
  @ParameterizedTest
  @CsvSource({
    "PT0S, 0 s",
    "PT0.000000001S, 0.000001 ms",
    "PT0.2S, 200 ms",
    "PT-0.001S, -1 ms",
    "PT-1S, -1 s",
    "PT1.5S, 1.5 s",
    "PT90S, 90 s",
    "PT2M, 2 min",
    "PT1H, 1 h",
    "PT1H0.001S, 3600.001 s"
  })
  void formatsADurationWithoutRounding(Duration duration, String expected) {
    assertThat(UnitText.duration(duration)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "0, 0 bytes",
    "1, 1 byte",
    "16384, 16 KiB",
    "4194304, 4 MiB",
    "4194305, 4194305 bytes"
  })
  void formatsASizeWithoutRounding(long bytes, String expected) {
    assertThat(UnitText.size(bytes)).isEqualTo(expected);
  }
}
