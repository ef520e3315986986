package dev.rondo.etcd.cluster.internal;

import dev.rondo.etcd.api.Bytes;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * Computes the SHA-256 digest of a stream whose last 32 bytes are the expected digest of all
 * preceding bytes, as in an etcd snapshot. The length of the stream is not known in advance, so the
 * 32 most recent bytes are always held back from the computation. Not thread-safe.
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

  /** Returns the expected digest, which is the last 32 bytes of the stream. */
  Bytes expected() {
    return Bytes.of(last);
  }

  /**
   * Returns the digest computed over all but the last 32 bytes of the stream. Must be called only
   * once.
   */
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
