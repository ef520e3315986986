package dev.rondo.etcd.jetcd.settings;

import dev.rondo.etcd.jetcd.call.JetcdCalls;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the {@code rondo.jetcd.*} system properties. They configure the Rondo features for which
 * jetcd's builder has no methods.
 */
final class BridgeProperties {
  private static final String BATCHING = "rondo.jetcd.batching";
  private static final String EXACTLY_ONCE = "rondo.jetcd.exactlyOnce";
  private static final String SLOT_PREFIX = "rondo.jetcd.slotPrefix";
  private static final String TIMEOUT = "rondo.jetcd.timeout";

  private static final Pattern TIME = Pattern.compile("(\\d{1,9}) ?(ms|s|m|h)");

  private BridgeProperties() {}

  /** Returns empty if the property is not set, which is not the same as false. */
  static Optional<Boolean> exactlyOnce() {
    return Optional.ofNullable(System.getProperty(EXACTLY_ONCE)).map(text -> isSet(EXACTLY_ONCE));
  }

  static boolean isBatching() {
    return isSet(BATCHING);
  }

  private static boolean isSet(String property) {
    String text = System.getProperty(property, "false").strip();
    if (!text.matches("(?i)true|false|")) {
      throw new IllegalArgumentException(property + " must be true or false, but was " + text);
    }
    return !text.equalsIgnoreCase("false");
  }

  static Optional<String> slotPrefix() {
    return Optional.ofNullable(System.getProperty(SLOT_PREFIX));
  }

  static Duration timeout() {
    String text = System.getProperty(TIMEOUT, "").strip();
    if (text.isEmpty()) {
      return JetcdCalls.NO_TIMEOUT;
    }
    return parse(text.toLowerCase(Locale.ROOT))
        .filter(timeout -> timeout.compareTo(Duration.ZERO) > 0)
        .map(JetcdCalls::validTimeout)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    TIMEOUT
                        + " must be a positive duration, such as 500ms, 10s, 2m or PT10S, but was "
                        + text));
  }

  private static Optional<Duration> parse(String text) {
    Matcher time = TIME.matcher(text);
    if (time.matches()) {
      ChronoUnit unit =
          switch (time.group(2)) {
            case "ms" -> ChronoUnit.MILLIS;
            case "s" -> ChronoUnit.SECONDS;
            case "m" -> ChronoUnit.MINUTES;
            default -> ChronoUnit.HOURS;
          };
      return Optional.of(Duration.of(Long.parseLong(time.group(1)), unit));
    }
    try {
      return Optional.of(Duration.parse(text));
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }
}
