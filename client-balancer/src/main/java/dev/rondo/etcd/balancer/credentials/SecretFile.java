package dev.rondo.etcd.balancer.credentials;

import dev.rondo.etcd.api.internal.SizeText;
import dev.rondo.etcd.files.FileText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;

/** Reads files that hold a user name, a password or a token. */
final class SecretFile {
  private static final int MAX_BYTES = 65_536;

  private SecretFile() {}

  /** Returns the result of {@link #read} as a string. */
  static String text(Path file) {
    return new String(read(file));
  }

  /** Returns an account for {@code user}, with the password from {@code passwordFile}. */
  static Account account(String user, Path passwordFile) {
    char[] password = read(passwordFile);
    try {
      return Account.of(user, password);
    } finally {
      Arrays.fill(password, '\0');
    }
  }

  /**
   * Returns the file's contents, without a leading byte order mark and without trailing line
   * breaks.
   *
   * @throws InvalidCredentialsException if the file cannot be read, is empty, is larger than {@link
   *     #MAX_BYTES}, or is not UTF-8
   */
  private static char[] read(Path file) {
    byte[] buffer = new byte[MAX_BYTES + 1];
    try (InputStream in = Files.newInputStream(file)) {
      int length = in.readNBytes(buffer, 0, buffer.length);
      require(length <= MAX_BYTES, file, "is larger than " + SizeText.of(MAX_BYTES));
      char[] text = decode(file, ByteBuffer.wrap(buffer, 0, length));
      require(text.length > 0, file, "is empty");
      return text;
    } catch (IOException e) {
      throw new InvalidCredentialsException(
          file
              + " cannot be read: "
              + e.getClass().getSimpleName()
              + ". Check the path and the file's permissions");
    } finally {
      Arrays.fill(buffer, (byte) 0);
    }
  }

  private static char[] decode(Path file, ByteBuffer content) {
    try {
      CharBuffer text = FileText.decode(file, content);
      char[] trimmed = FileText.trim(text);
      Arrays.fill(text.array(), '\0');
      return trimmed;
    } catch (IllegalArgumentException e) {
      throw new InvalidCredentialsException(Objects.requireNonNull(e.getMessage()));
    }
  }

  private static void require(boolean isValid, Path file, String otherwise) {
    if (!isValid) {
      throw new InvalidCredentialsException(file + " " + otherwise);
    }
  }
}
