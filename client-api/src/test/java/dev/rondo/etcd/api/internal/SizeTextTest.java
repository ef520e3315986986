package dev.rondo.etcd.api.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SizeTextTest {
  @ParameterizedTest
  @CsvSource({
    "-4096, -4096 bytes",
    "0, 0 bytes",
    "1, 1 byte",
    "1000, 1000 bytes",
    "1024, 1 KiB",
    "131072, 128 KiB",
    "1572864, 1.5 MiB",
    "4194304, 4 MiB",
    "4194305, 4.01 MiB",
    "2147483647, 2 GiB",
    "9223372036854775807, 8388608 TiB"
  })
  void printsASizeInTheLargestUnitThatFits(long bytes, String text) {
    assertThat(SizeText.of(bytes)).isEqualTo(text);
  }
}
