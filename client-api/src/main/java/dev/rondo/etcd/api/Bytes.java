package dev.rondo.etcd.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.internal.BytesAccess;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * An immutable sequence of bytes: a key or a value.
 *
 * <p>The factory methods copy their input once. The client does not copy the bytes again when it
 * sends them. The order is that of keys in etcd: lexicographic by unsigned bytes; a prefix comes
 * before longer sequences.
 *
 * <p>{@link #utf8()} returns the content as text. {@link #toString} does not, because values may be
 * secrets.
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

  /** Returns a copy of {@code array}, like {@link #of(byte...)}. Kotlin needs no {@code *} here. */
  public static Bytes copyOf(byte[] array) {
    return of(requireNonNull(array, "array"));
  }

  /** Returns a copy of the remaining bytes of {@code buffer}, whose position does not change. */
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
   * Returns the byte at {@code index}, counted from 0.
   *
   * @throws IndexOutOfBoundsException if there is no such byte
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
   * Returns the bytes from {@code start} on, counted from 0.
   *
   * @throws IndexOutOfBoundsException if {@code start} is negative or beyond the end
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

  /** Returns a copy that the caller may change. */
  public byte[] toByteArray() {
    return array.clone();
  }

  /** Returns a read-only view, positioned at the first byte. */
  public ByteBuffer asByteBuffer() {
    return ByteBuffer.wrap(array).asReadOnlyBuffer();
  }

  /** Returns these bytes decoded from UTF-8. Malformed parts become U+FFFD. */
  public String utf8() {
    return new String(array, UTF_8);
  }

  /**
   * Decodes these bytes, for example those of a key. To decode a value, use {@link
   * KeyValue#value(Codec)}.
   *
   * @throws DecodingException if {@code codec} fails
   */
  public <T> T as(Codec<T> codec) {
    requireNonNull(codec, "codec");
    return DecodingException.decode(codec, this, null);
  }

  /** Does the same as {@link #as}, whose name is a keyword in Kotlin. */
  public <T> T decode(Codec<T> codec) {
    requireNonNull(codec, "codec");
    return as(codec);
  }

  /** Returns these bytes in lower-case hexadecimal, two digits for each. */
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
   * Returns the size, never the content: for that, call {@link #utf8()} or {@link #hex}. It shows
   * no hash either, because a short secret could be found by trying. So different bytes of one size
   * print alike, and a test should compare their {@code utf8()}.
   */
  @Override
  public String toString() {
    return "Bytes[size=" + array.length + ", content hidden: compare or print utf8() or hex()]";
  }
}
