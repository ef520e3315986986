package dev.rondo.etcd.companion.storage;

import com.google.protobuf.ByteString;

/**
 * A single key or a range of keys, in etcd's encoding.
 *
 * @param key the first key
 * @param end empty for {@code key} alone; one zero byte for every key from {@code key} on;
 *     otherwise the end of the range, exclusive
 */
public record Interval(ByteString key, ByteString end) {
  private static final ByteString FROM_KEY_ON = ByteString.copyFrom(new byte[1]);

  /** Returns the interval of a single key. */
  public static Interval of(ByteString key) {
    return new Interval(key, ByteString.EMPTY);
  }

  /** Returns the interval of all keys that begin with {@code prefix}. */
  public static Interval prefix(ByteString prefix) {
    for (int i = prefix.size() - 1; i >= 0; i--) {
      if (prefix.byteAt(i) != (byte) 0xff) {
        byte[] end = prefix.substring(0, i + 1).toByteArray();
        end[i]++;
        return new Interval(prefix, ByteString.copyFrom(end));
      }
    }
    return new Interval(prefix.isEmpty() ? FROM_KEY_ON : prefix, FROM_KEY_ON);
  }

  /** Returns whether this is a single key. */
  public boolean isSingle() {
    return end.isEmpty();
  }

  /** Returns whether the range has no end. */
  public boolean isOpen() {
    return end.equals(FROM_KEY_ON);
  }
}
