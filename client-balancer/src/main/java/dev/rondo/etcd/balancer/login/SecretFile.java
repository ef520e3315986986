package dev.rondo.etcd.balancer.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** Reads files that hold a user name, a password or a token, in UTF-8. */
final class SecretFile {
  private static final int MAX_BYTES = 65_536;

  private SecretFile() {}

  /** Returns the contents as {@link #bytes} does. */
  static String text(Path file) {
    return new String(bytes(file), UTF_8);
  }

  /**
   * Returns the contents without the line ends after them. Spaces may be part of a password.
   *
   * @throws InvalidCredentialsException if the file cannot be read, is empty or is no short text
   */
  static byte[] bytes(Path file) {
    byte[] buffer = new byte[MAX_BYTES + 1];
    try (InputStream in = Files.newInputStream(file)) {
      int length = in.readNBytes(buffer, 0, buffer.length);
      require(length <= MAX_BYTES, file, "is larger than " + MAX_BYTES + " bytes");
      while (length > 0 && (buffer[length - 1] == '\n' || buffer[length - 1] == '\r')) {
        length--;
      }
      require(length > 0, file, "is empty");
      require(
          UnsafeByteOperations.unsafeWrap(buffer, 0, length).isValidUtf8(), file, "is not UTF-8");
      return Arrays.copyOf(buffer, length);
    } catch (IOException e) {
      throw new InvalidCredentialsException(
          file + " cannot be read: " + e.getClass().getSimpleName());
    } finally {
      Arrays.fill(buffer, (byte) 0);
    }
  }

  private static void require(boolean isValid, Path file, String otherwise) {
    if (!isValid) {
      throw new InvalidCredentialsException(file + " " + otherwise);
    }
  }
}
