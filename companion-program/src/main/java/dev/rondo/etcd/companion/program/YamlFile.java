package dev.rondo.etcd.companion.program;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.reader.UnicodeReader;

/** Reads the YAML of a config file as etcd does: the first document, and the last of equal keys. */
final class YamlFile {
  private YamlFile() {}

  /**
   * Returns the keys and their values.
   *
   * @throws IllegalArgumentException with the reason, which quotes no line of the file
   */
  static Map<?, ?> load(String file) {
    Object root;
    try (var in = Files.newInputStream(Path.of(file))) {
      var text = new StringWriter();
      new UnicodeReader(in).transferTo(text); // follows a byte order mark
      root = parse(new StringBuilder(text.toString()));
    } catch (IOException | RuntimeException e) {
      throw new IllegalArgumentException("the config file " + file + " " + problem(e), e);
    }
    if (root != null && !(root instanceof Map)) {
      throw new IllegalArgumentException(
          "the config file " + file + " must have lines of the form key: value");
    }
    return root == null ? Map.of() : (Map<?, ?>) root;
  }

  private static @Nullable Object parse(StringBuilder text) {
    var options = new LoaderOptions();
    options.setWarnOnDuplicateKeys(false);
    while (true) {
      try {
        var documents = new Yaml(new SafeConstructor(options)).loadAll(text.toString()).iterator();
        return documents.hasNext() ? documents.next() : null;
      } catch (MarkedYAMLException e) {
        if (!isAboutTab(e) || !replaceTab(text, e.getProblemMark().getIndex())) {
          throw e;
        }
      }
    }
  }

  private static boolean isAboutTab(MarkedYAMLException failure) {
    return String.valueOf(failure.getProblem()).contains("(TAB)");
  }

  /** YAML forbids tabs only as indentation, but SnakeYAML also refuses those after a colon. */
  private static boolean replaceTab(StringBuilder text, int codePoint) {
    int at = text.offsetByCodePoints(0, codePoint);
    var before = text.substring(text.lastIndexOf("\n", at) + 1, at);
    if (before.isBlank() || text.charAt(at) != '\t') {
      return false;
    }
    text.setCharAt(at, ' ');
    return true;
  }

  private static String problem(Exception failure) {
    if (failure instanceof MarkedYAMLException yaml && yaml.getProblemMark() != null) {
      return "is not valid YAML in line %s: %s"
          .formatted(
              yaml.getProblemMark().getLine() + 1,
              isAboutTab(yaml) ? "indent with spaces, not with tabs" : yaml.getProblem());
    }
    if (failure instanceof CharacterCodingException) {
      return "is not text in UTF-8 or UTF-16";
    }
    if (failure instanceof NoSuchFileException) {
      return "does not exist";
    }
    if (failure instanceof AccessDeniedException) {
      return "cannot be read: Permission denied";
    }
    return failure instanceof IOException
        ? "cannot be read: " + failure.getMessage()
        : "is not valid YAML";
  }
}
