package dev.rondo.etcd.api;

import dev.rondo.etcd.api.internal.Internal;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.time.Duration;

/**
 * Formats a duration for a message, for example as {@code 200 ms}, {@code 1.5 s} or {@code 2 min}.
 * Use this class instead of {@link Duration#toString}, which prints the ISO 8601 format.
 *
 * <p>Not for applications. It is exported so that Rondo's integrations, which may be on the class
 * path, can use it.
 */
public final class DurationText {
  private static final BigDecimal MINUTE = BigDecimal.valueOf(60);
  private static final BigDecimal HOUR = BigDecimal.valueOf(3_600);
  private static final BigDecimal DAY = BigDecimal.valueOf(86_400);

  /** Below two minutes, {@code 90 s} is easier to read than {@code 1 min 30 s}. */
  private static final BigDecimal TWO_MINUTES = BigDecimal.valueOf(120);

  private static final MathContext THREE_DIGITS = new MathContext(3);

  private DurationText() {}

  /**
   * Formats a setting or a limit. The text is exact, so a value that is just outside a limit never
   * looks equal to that limit.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings("InvalidBlockTag") // javadoc allows @hidden on methods
  public static String of(Duration duration) {
    return format(seconds(duration));
  }

  /**
   * Formats a measured time. A time below 100 s is rounded to three significant digits, and a
   * longer time to whole seconds.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings("InvalidBlockTag") // javadoc allows @hidden on methods
  public static String rounded(Duration duration) {
    BigDecimal seconds = seconds(duration);
    BigDecimal rounded = seconds.round(THREE_DIGITS);
    return format(rounded.scale() > 0 ? rounded : seconds.setScale(0, RoundingMode.HALF_UP));
  }

  private static BigDecimal seconds(Duration duration) {
    return BigDecimal.valueOf(duration.getSeconds()).add(BigDecimal.valueOf(duration.getNano(), 9));
  }

  private static String format(BigDecimal seconds) {
    if (seconds.signum() <= 0) {
      return seconds.signum() == 0 ? "0 s" : "-" + format(seconds.negate());
    }
    if (seconds.compareTo(BigDecimal.ONE) < 0) {
      return plain(seconds.movePointRight(3)) + " ms";
    }
    if (seconds.compareTo(DAY) > 0 && seconds.remainder(DAY).signum() == 0) {
      return wholeUnits(seconds, DAY) + " days";
    }
    if (seconds.compareTo(HOUR) >= 0) {
      return withRemainder(seconds, HOUR, " h");
    }
    if (seconds.compareTo(TWO_MINUTES) >= 0 || seconds.compareTo(MINUTE) == 0) {
      return withRemainder(seconds, MINUTE, " min");
    }
    return plain(seconds) + " s";
  }

  private static String withRemainder(BigDecimal seconds, BigDecimal unit, String symbol) {
    BigDecimal remainder = seconds.remainder(unit);
    String whole = wholeUnits(seconds, unit) + symbol;
    return remainder.signum() == 0 ? whole : whole + " " + format(remainder);
  }

  private static BigInteger wholeUnits(BigDecimal seconds, BigDecimal unit) {
    return seconds.divideToIntegralValue(unit).toBigInteger();
  }

  private static String plain(BigDecimal number) {
    return number.stripTrailingZeros().toPlainString();
  }
}
