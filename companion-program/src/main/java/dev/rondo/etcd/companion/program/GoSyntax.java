package dev.rondo.etcd.companion.program;

import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import picocli.CommandLine.TypeConversionException;

/** Reads the values of flags as Go, and so etcd, writes them. */
final class GoSyntax {
  private static final Pattern PART = Pattern.compile("(\\d*\\.?\\d+)(ns|us|ms|s|m|h)");
  private static final Pattern DURATION = Pattern.compile("(" + PART + ")++");

  private GoSyntax() {}

  static boolean bool(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "true", "t", "1" -> true;
      case "false", "f", "0" -> false;
      default -> throw new TypeConversionException("must be true or false, but was " + text);
    };
  }

  static boolean isDuration(String text) {
    return DURATION.matcher(text).matches();
  }

  /** Reads a duration such as {@code 1h30m}; 292 years at most. */
  static Duration duration(String text) {
    if (!isDuration(text)) {
      throw new TypeConversionException("must be a duration such as 5s or 1h30m, but was " + text);
    }
    double nanos =
        PART.matcher(text)
            .results()
            .mapToDouble(part -> Double.parseDouble(part.group(1)) * unit(part.group(2)).toNanos(1))
            .sum();
    return Duration.ofNanos(Math.round(nanos));
  }

  private static TimeUnit unit(String symbol) {
    return switch (symbol) {
      case "h" -> TimeUnit.HOURS;
      case "m" -> TimeUnit.MINUTES;
      case "s" -> TimeUnit.SECONDS;
      case "ms" -> TimeUnit.MILLISECONDS;
      case "us" -> TimeUnit.MICROSECONDS;
      default -> TimeUnit.NANOSECONDS;
    };
  }
}
