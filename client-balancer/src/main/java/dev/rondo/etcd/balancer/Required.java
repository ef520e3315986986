package dev.rondo.etcd.balancer;

import dev.rondo.etcd.files.FileText;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a builder setting is present. The error messages mention environment variables and
 * properties, because a missing setting usually comes from one that is not set.
 */
final class Required {
  private static final String HINT = " (is its environment variable or property set?)";

  private Required() {}

  static <T> T value(String name, @Nullable T value) {
    return Objects.requireNonNull(value, () -> name + " must not be null" + HINT);
  }

  /** Returns the text without surrounding white space and without a leading byte order mark. */
  static String text(String name, String text) {
    return FileText.strip(value(name, text));
  }

  static String pem(String name, String text) {
    if (text(name, text).isEmpty()) {
      throw new IllegalArgumentException(name + " must be PEM text, but was empty" + HINT);
    }
    return text;
  }

  static Path file(String name, Path file) {
    if (value(name, file).toString().isEmpty()) {
      throw new IllegalArgumentException(name + " must not be an empty path" + HINT);
    }
    return file;
  }
}
