package dev.rondo.etcd.integration.messages;

import static java.util.stream.Collectors.joining;

import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The messages that the two troubleshooting pages explain. */
final class TroubleshootingPage {
  static final Path ERRORS = Path.of("../docs/guide/troubleshooting.md");
  static final Path WARNINGS = Path.of("../docs/guide/log-warnings.md");

  private static final Pattern QUOTE = Pattern.compile("`([^`]+)`");
  private static final Pattern ENTRY = Pattern.compile("^(?:###|-) `([^`]+)`");

  private static final String VERDICTS =
      Stream.of(MemberVerdict.values()).map(Enum::name).collect(joining("|"));

  /** Matches "…", and the durations, verdicts and alarms that the pages spell out. */
  private static final Pattern VARIABLE =
      Pattern.compile("…|PT\\d+S|\\d+ s\\b|\\bis (" + VERDICTS + "):?|the (NOSPACE|CORRUPT) alarm");

  private TroubleshootingPage() {}

  /** Returns what the first column of the tables of errors quotes, except for single names. */
  static List<String> errors() {
    return lines(ERRORS)
        .filter(line -> line.startsWith("| `"))
        .flatMap(row -> QUOTE.matcher(row.substring(0, row.indexOf(" | "))).results())
        .map(quote -> quote.group(1))
        .filter(text -> text.contains(" "))
        .toList();
  }

  /** Returns the log texts with which the headings and list items about warnings begin. */
  static List<String> warnings() {
    return lines(WARNINGS)
        .flatMap(line -> ENTRY.matcher(line).results())
        .map(entry -> entry.group(1))
        .toList();
  }

  /** Returns the parts of a quoted message that are always the same. */
  static Stream<String> fixedParts(String message) {
    return VARIABLE.splitAsStream(message).map(String::strip);
  }

  /** Returns whether a table of errors has a row for the text of this exception. */
  static boolean explains(String text) {
    return errors().stream().anyMatch(message -> fixedParts(message).allMatch(text::contains));
  }

  private static Stream<String> lines(Path page) {
    try {
      return Files.readAllLines(page).stream();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
