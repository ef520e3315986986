package dev.rondo.etcd.api.internal;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;

/** Formats a size for a message, for example as {@code 512 bytes} or {@code 1.5 MiB}. */
public final class SizeText {
  private static final List<String> UNITS = List.of("bytes", "KiB", "MiB", "GiB", "TiB");

  private SizeText() {}

  /**
   * Formats {@code bytes} with up to two decimals. The number is rounded up, so a size just above a
   * round limit such as 4 MiB does not look equal to that limit.
   */
  public static String of(long bytes) {
    if (bytes == 1) {
      return "1 byte";
    }
    int unit = 0;
    while (unit < UNITS.size() - 1 && bytes >= bytesPer(unit + 1)) {
      unit++;
    }
    BigDecimal number =
        BigDecimal.valueOf(bytes).divide(BigDecimal.valueOf(bytesPer(unit)), 2, RoundingMode.UP);
    return number.stripTrailingZeros().toPlainString() + " " + UNITS.get(unit);
  }

  private static long bytesPer(int unit) {
    return 1L << (10 * unit);
  }
}
