package dev.rondo.etcd.benchmarks;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A table in Markdown. Its first columns have labels, and the others figures. Not thread-safe. */
public final class MarkdownTable {
  private final StringBuilder text = new StringBuilder();

  /** Creates a table with these headings. */
  public MarkdownTable(List<?> labels, Collection<?> figures) {
    row(labels, figures);
    text.append('|')
        .append("---|".repeat(labels.size()))
        .append("--:|".repeat(figures.size()))
        .append('\n');
  }

  /** Adds a row. */
  public void row(List<?> labels, Collection<?> figures) {
    text.append(
        Stream.concat(labels.stream(), figures.stream())
            .map(String::valueOf)
            .collect(Collectors.joining(" | ", "| ", " |\n")));
  }

  /** Returns the caption and the table, each after an empty line. */
  public String under(String caption) {
    return "\n" + caption + ":\n\n" + text;
  }

  /** Formats a number in the same way in every locale. */
  public static String figure(String format, Number number) {
    return String.format(Locale.ROOT, format, number);
  }

  /** Returns the words with which a caption names this machine. */
  public static String machine() {
    return Runtime.getRuntime().availableProcessors()
        + " processors, Java "
        + Runtime.version().feature();
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
