package dev.rondo.etcd.balancer.credentials;

import dev.rondo.etcd.balancer.internal.FileText;
import java.nio.CharBuffer;
import java.util.function.Function;

/** A copy of the password of a key or a key store. It may itself have been read from a file. */
public final class FilePassword {
  private final char[] given;
  private final char[] trimmed;

  public FilePassword(char[] password) {
    given = password.clone();
    trimmed = FileText.trim(CharBuffer.wrap(given));
  }

  /**
   * Opens a file with the password as it was given or, if that fails, without its line end.
   *
   * @param opener throws an {@link IllegalArgumentException} if it cannot open the file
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
