package dev.rondo.etcd.cluster.maintenance;

import dev.rondo.etcd.api.Bytes;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * Computes the SHA-256 of data that ends with its own digest of 32 bytes. The end is not known in
 * advance, so the last 32 bytes are always kept back. Not safe for use by many threads.
 */
final class TrailingDigest {
  private static final int SIZE = 32;

  private final MessageDigest digest = sha256();
  private byte[] last = new byte[0]; // at most 32 bytes

  void add(ByteBuffer piece) {
    byte[] bytes = new byte[last.length + piece.remaining()];
    System.arraycopy(last, 0, bytes, 0, last.length);
    piece.get(bytes, last.length, piece.remaining());
    int split = Math.max(0, bytes.length - SIZE);
    digest.update(bytes, 0, split);
    last = Arrays.copyOfRange(bytes, split, bytes.length);
  }

  /** Returns the digest at the end of the data. */
  Bytes expected() {
    return Bytes.of(last);
  }

  /** Returns the computed digest of the data before it. Must be called only once. */
  Bytes found() {
    return Bytes.of(digest.digest());
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(
          "SHA-256 is not available, although every JDK must provide it", e);
    }
  }
}
