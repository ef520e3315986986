package dev.rondo.etcd.companion.text;

import java.math.BigDecimal;
import java.time.Duration;

/**
 * Formats durations and sizes for messages, with the same units as Rondo's client. The client's
 * formatters are not available here, because the companion server does not depend on the client.
 */
public final class UnitText {
  private static final int KIB = 1 << 10;
  private static final int MIB = 1 << 20;

  private UnitText() {}

  /** Formats a duration without rounding, such as {@code 200 ms}, {@code 1.5 s} or {@code 1 h}. */
  public static String duration(Duration duration) {
    long whole = duration.getSeconds();
    var seconds = BigDecimal.valueOf(whole).add(BigDecimal.valueOf(duration.getNano(), 9));
    if (duration.isZero()) {
      return "0 s";
    }
    if (seconds.abs().compareTo(BigDecimal.ONE) < 0) {
      return plain(seconds.movePointRight(3)) + " ms";
    }
    if (duration.getNano() != 0 || whole % 60 != 0) {
      return plain(seconds) + " s";
    }
    return whole % 3_600 == 0 ? whole / 3_600 + " h" : whole / 60 + " min";
  }

  /** Formats a size limit without rounding, such as {@code 4 MiB} or {@code 1500 bytes}. */
  public static String size(long bytes) {
    if (bytes == 0 || bytes % KIB != 0) {
      return bytes == 1 ? "1 byte" : bytes + " bytes";
    }
    return bytes % MIB == 0 ? bytes / MIB + " MiB" : bytes / KIB + " KiB";
  }

  private static String plain(BigDecimal number) {
    return number.stripTrailingZeros().toPlainString();
  }
}
