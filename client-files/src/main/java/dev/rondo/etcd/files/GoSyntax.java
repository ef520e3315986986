package dev.rondo.etcd.files;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Reads the values of flags and environment variables as Go, and so etcd, writes them. An invalid
 * value causes an {@link IllegalArgumentException}.
 */
public final class GoSyntax {
  private static final Pattern PART =
      Pattern.compile("(\\d++\\.?+\\d*+|\\.\\d++)(ns|[u\u00B5\u03BC]s|ms|s|m|h)");
  private static final Pattern DURATION = Pattern.compile("\\+?((" + PART + ")++|0)");

  private GoSyntax() {}

  /** Reads a boolean. */
  public static boolean bool(String text) {
    return switch (text) {
      case "true", "True", "TRUE", "t", "T", "1" -> true;
      case "false", "False", "FALSE", "f", "F", "0" -> false;
      default -> throw new IllegalArgumentException("must be true or false, but was " + text);
    };
  }

  /** Returns whether {@link #duration} accepts the text. */
  public static boolean isDuration(String text) {
    return DURATION.matcher(text).matches();
  }

  /** Reads a duration such as {@code 1h30m}, which must not be negative; 292 years at most. */
  public static Duration duration(String text) {
    if (!isDuration(text)) {
      throw new IllegalArgumentException("must be a duration such as 5s or 1h30m, but was " + text);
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
      case "us", "\u00B5s", "\u03BCs" -> TimeUnit.MICROSECONDS;
      default -> TimeUnit.NANOSECONDS;
    };
  }
}
