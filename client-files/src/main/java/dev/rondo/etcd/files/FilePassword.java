package dev.rondo.etcd.files;

import java.nio.CharBuffer;
import java.util.function.Function;

/**
 * Holds a copy of the password for a private key or a key store. The application may have read the
 * password from a file, so it may end with a line break that is not part of the password.
 */
public final class FilePassword {
  private final char[] given;
  private final char[] trimmed;

  public FilePassword(char[] password) {
    given = password.clone();
    trimmed = FileText.trim(CharBuffer.wrap(given));
  }

  /**
   * Calls {@code opener} with the password as it was given. If that fails and the password has a
   * trailing line break, tries again without the line break.
   *
   * @param opener opens the key or key store, and throws an {@link IllegalArgumentException} if it
   *     cannot
   */
  public <T> T open(Function<char[], T> opener) {
    try {
      return opener.apply(given);
    } catch (IllegalArgumentException e) {
      if (trimmed.length == given.length) {
        throw e;
      }
      return opener.apply(trimmed);
    }
  }
}
