package dev.rondo.etcd.integration.messages;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The messages that the troubleshooting page explains. */
final class TroubleshootingPage {
  private static final Path PAGE = Path.of("../docs/guide/troubleshooting.md");
  private static final Pattern QUOTE = Pattern.compile("`([^`]+)`");
  private static final Pattern VARIABLE = Pattern.compile("…|PT\\d+S|\\d+ s\\b");

  private TroubleshootingPage() {}

  /** Returns what the first column of the tables quotes, except for single names. */
  static List<String> messages() {
    try {
      return Files.readAllLines(PAGE).stream()
          .filter(line -> line.startsWith("| `"))
          .flatMap(row -> QUOTE.matcher(row.substring(0, row.indexOf(" | "))).results())
          .map(quote -> quote.group(1))
          .filter(text -> text.contains(" "))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the parts of a quoted message that are always the same. */
  static Stream<String> fixedParts(String message) {
    return VARIABLE.splitAsStream(message).map(String::strip);
  }

  /** Returns whether the page has a row for this text. */
  static boolean explains(String text) {
    return messages().stream().anyMatch(message -> fixedParts(message).allMatch(text::contains));
  }
}
