package dev.rondo.etcd.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** A page in Markdown, from which tests take what its readers copy. */
public record ManualPage(Path file) {
  public String text() {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the code blocks in a language, without the indentation that they have in a list. */
  public List<String> blocks(String language) {
    return Pattern.compile("(?ms)^( *)```" + language + "\\R(.*?)^ *```")
        .matcher(text())
        .results()
        .map(block -> block.group(2).indent(-block.group(1).length()))
        .toList();
  }

  /** Returns the first code block in a language that contains {@code part}. */
  public String block(String language, String part) {
    return blocks(language).stream()
        .filter(block -> block.contains(part))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException(file + " has no code with " + part));
  }

  @Override
  public String toString() {
    return file.toString();
  }
}
