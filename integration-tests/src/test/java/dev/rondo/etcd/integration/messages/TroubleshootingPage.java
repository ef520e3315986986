package dev.rondo.etcd.integration.messages;

import static java.util.stream.Collectors.joining;

import dev.rondo.etcd.balancer.endpoint.MemberVerdict;
import dev.rondo.etcd.testing.ManualPage;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The messages that the troubleshooting page explains. */
final class TroubleshootingPage {
  static final ManualPage PAGE = new ManualPage(Path.of("../docs/guide/troubleshooting.md"));

  private static final Pattern QUOTE = Pattern.compile("`([^`]+)`");
  private static final Pattern ENTRY = Pattern.compile("^(?:###|-) `([^`]+)`");

  private static final String VERDICTS =
      Stream.of(MemberVerdict.values()).map(Enum::name).collect(joining("|"));

  /** Matches "…", and the durations that the page spells out. */
  private static final Pattern VARIABLE = Pattern.compile("…|\\d+ s\\b");

  /** The page spells out each verdict, so that a search finds it. */
  private static final Pattern VERDICT = Pattern.compile("\\bis (" + VERDICTS + ")");

  private TroubleshootingPage() {}

  /** Returns what the first column of the tables of errors quotes, except for single names. */
  static List<String> errors() {
    return PAGE.text()
        .lines()
        .filter(line -> line.startsWith("| `"))
        .flatMap(row -> QUOTE.matcher(row.substring(0, row.indexOf(" | "))).results())
        .map(quote -> quote.group(1))
        .filter(text -> text.contains(" "))
        .toList();
  }

  /** Returns the log texts with which the headings and list items about warnings begin. */
  static List<String> warnings() {
    return PAGE.text()
        .lines()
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

  /** Returns a quoted warning with "…" in place of a verdict, as the code has it. */
  static String withoutVerdict(String warning) {
    return VERDICT.matcher(warning).replaceAll("…");
  }
}
