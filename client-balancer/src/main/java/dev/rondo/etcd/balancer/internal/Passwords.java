package dev.rondo.etcd.balancer.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.Arrays;

/** Encodes passwords for requests without leaving extra copies of them in memory. */
public final class Passwords {
  private static final int MAX_UTF8_BYTES_PER_CHAR = 3;

  private Passwords() {}

  /**
   * Returns the password encoded as UTF-8. The returned array is the only copy of the encoded
   * bytes, so the caller can erase them.
   *
   * @throws IllegalArgumentException if the password is empty or contains an unpaired surrogate
   */
  public static byte[] encoded(char[] password) {
    if (password.length == 0) {
      throw new IllegalArgumentException("password must not be empty");
    }
    byte[] space = new byte[Math.multiplyExact(password.length, MAX_UTF8_BYTES_PER_CHAR)];
    try {
      ByteBuffer encoded = ByteBuffer.wrap(space);
      if (UTF_8.newEncoder().encode(CharBuffer.wrap(password), encoded, true).isError()) {
        throw new IllegalArgumentException("password contains an unpaired surrogate");
      }
      return Arrays.copyOf(space, encoded.position());
    } finally {
      Arrays.fill(space, (byte) 0);
    }
  }
}
