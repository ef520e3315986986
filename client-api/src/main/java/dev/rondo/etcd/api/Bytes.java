package dev.rondo.etcd.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.internal.BytesAccess;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * An immutable sequence of bytes, used for etcd keys and values. Thread-safe.
 *
 * <pre>{@code
 * Bytes prefix = Bytes.utf8("orders/");
 * Bytes orderKey = prefix.append(Bytes.utf8("17"));
 * String id = orderKey.from(prefix.size()).utf8(); // "17"
 * }</pre>
 *
 * <p>The factory methods copy their input once. The client does not copy the bytes again when it
 * sends them.
 *
 * <p>{@link #compareTo} sorts in the same order as etcd sorts keys: lexicographically, with bytes
 * compared as unsigned numbers. A sequence comes before any longer sequence that starts with it.
 *
 * <p>To get the content as text, call {@link #utf8()}. {@link #toString} hides the content, because
 * values may be secrets.
 */
public final class Bytes implements Comparable<Bytes> {
  static {
    BytesAccess.grant(
        new BytesAccess<Bytes>() {
          @Override
          public Bytes wrap(byte[] array) {
            return array.length == 0 ? EMPTY : new Bytes(array);
          }

          @Override
          public byte[] unwrap(Bytes bytes) {
            return bytes.array;
          }
        });
  }

  /** The empty sequence. */
  public static final Bytes EMPTY = new Bytes(new byte[0]);

  private final byte[] array;

  private Bytes(byte[] array) {
    this.array = array;
  }

  /** Returns a copy of {@code bytes}. */
  public static Bytes of(byte... bytes) {
    requireNonNull(bytes, "bytes");
    return bytes.length == 0 ? EMPTY : new Bytes(bytes.clone());
  }

  /**
   * Returns a copy of {@code array}. This method is equivalent to {@link #of(byte...)}, but Kotlin
   * code can call it without the spread operator ({@code *}).
   */
  public static Bytes copyOf(byte[] array) {
    return of(requireNonNull(array, "array"));
  }

  /**
   * Returns a copy of the remaining bytes of {@code buffer}. The buffer's position does not change.
   */
  public static Bytes of(ByteBuffer buffer) {
    requireNonNull(buffer, "buffer");
    byte[] copy = new byte[buffer.remaining()];
    buffer.duplicate().get(copy);
    return copy.length == 0 ? EMPTY : new Bytes(copy);
  }

  /** Returns {@code text} encoded in UTF-8. */
  public static Bytes utf8(String text) {
    requireNonNull(text, "text");
    return text.isEmpty() ? EMPTY : new Bytes(text.getBytes(UTF_8));
  }

  /** Returns the number of bytes. */
  public int size() {
    return array.length;
  }

  /** Returns whether this sequence is empty. */
  public boolean isEmpty() {
    return array.length == 0;
  }

  /**
   * Returns the byte at the zero-based {@code index}.
   *
   * @throws IndexOutOfBoundsException if {@code index} is negative, or not less than {@link #size}
   */
  public byte at(int index) {
    return array[index];
  }

  /** Returns whether these bytes begin with {@code prefix}. */
  public boolean startsWith(Bytes prefix) {
    requireNonNull(prefix, "prefix");
    return array.length >= prefix.array.length
        && Arrays.equals(array, 0, prefix.array.length, prefix.array, 0, prefix.array.length);
  }

  /** Returns these bytes followed by {@code tail}. */
  public Bytes append(Bytes tail) {
    requireNonNull(tail, "tail");
    byte[] joined = Arrays.copyOf(array, array.length + tail.array.length);
    System.arraycopy(tail.array, 0, joined, array.length, tail.array.length);
    return new Bytes(joined);
  }

  /**
   * Returns the bytes from the zero-based index {@code start} to the end, like {@link
   * String#substring(int)}.
   *
   * @throws IndexOutOfBoundsException if {@code start} is negative or greater than {@link #size}
   */
  public Bytes from(int start) {
    if (start < 0 || start > array.length) {
      throw new IndexOutOfBoundsException(
          "start must be between 0 and " + array.length + ", but was " + start);
    }
    return start == array.length
        ? EMPTY
        : new Bytes(Arrays.copyOfRange(array, start, array.length));
  }

  /** Returns the bytes in a new array, which the caller may modify. */
  public byte[] toByteArray() {
    return array.clone();
  }

  /** Returns a read-only view, positioned at the first byte. */
  public ByteBuffer asByteBuffer() {
    return ByteBuffer.wrap(array).asReadOnlyBuffer();
  }

  /** Decodes these bytes as UTF-8 text. Malformed input is replaced with the character U+FFFD. */
  public String utf8() {
    return new String(array, UTF_8);
  }

  /**
   * Decodes these bytes with {@code codec}. This method is mainly useful for keys. For a value,
   * prefer {@link KeyValue#value(Codec)}, whose exception tells you which key has the invalid
   * value.
   *
   * @throws DecodingException if {@code codec} throws an exception or returns null
   */
  public <T> T as(Codec<T> codec) {
    requireNonNull(codec, "codec");
    return DecodingException.decode(codec, this, null);
  }

  /**
   * Decodes these bytes with {@code codec}. This method is an alias for {@link #as}, because {@code
   * as} is a keyword in Kotlin.
   */
  public <T> T decode(Codec<T> codec) {
    requireNonNull(codec, "codec");
    return as(codec);
  }

  /** Returns these bytes in lower-case hexadecimal, with two digits per byte. */
  public String hex() {
    return HexFormat.of().formatHex(array);
  }

  @Override
  public int compareTo(Bytes other) {
    requireNonNull(other, "other");
    return Arrays.compareUnsigned(array, other.array);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Bytes that && Arrays.equals(array, that.array);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(array);
  }

  /**
   * Returns a description that shows the size but never the content, which may be a secret. To see
   * the content, call {@link #utf8()} or {@link #hex}.
   *
   * <p>The description does not include a hash either, because a short secret could be recovered
   * from its hash by brute force. All sequences of the same size therefore look the same when
   * printed. In a test, compare the results of {@code utf8()} to get a useful failure message.
   */
  @Override
  public String toString() {
    return "Bytes[size=" + array.length + ", content hidden: compare or print utf8() or hex()]";
  }
}
