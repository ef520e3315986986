package dev.rondo.etcd.api;

import java.util.Objects;
import java.util.function.Function;

/**
 * Converts values of one type to bytes and back. Implementations must be safe for use by many
 * threads.
 *
 * <pre>{@code
 * Codec<Duration> duration =
 *     Codec.of(value -> Bytes.utf8(value.toString()), bytes -> Duration.parse(bytes.utf8()));
 * kv.put("timeout", Duration.ofSeconds(3), duration);
 * Duration read = kv.get("timeout").orElseThrow().value(duration);
 * }</pre>
 *
 * <p>Values are decoded on access. Codecs therefore work with the results of reads and
 * transactions, with watch events and with caches.
 *
 * @param <T> the type of the values
 */
public interface Codec<T> {
  /** Encodes a value. */
  Bytes encode(T value);

  /**
   * Decodes a value.
   *
   * @throws IllegalArgumentException if {@code bytes} are not a valid encoding
   */
  T decode(Bytes bytes);

  /**
   * Returns a codec that calls two functions. Both must be safe for use by many threads, and must
   * not return null.
   *
   * @param decode may throw any exception for bytes that are not valid; {@link
   *     KeyValue#value(Codec)} then throws a {@link DecodingException}
   */
  static <T> Codec<T> of(Function<? super T, Bytes> encode, Function<Bytes, ? extends T> decode) {
    return new StandardCodec<>(
        Objects.requireNonNull(encode, "encode"), Objects.requireNonNull(decode, "decode"));
  }

  /**
   * Returns a codec that calls two functions on byte arrays, which may throw checked exceptions.
   * Otherwise it is like {@link #of}. The methods of most libraries fit as they are, such as {@code
   * mapper::writeValueAsBytes} and {@code mapper.readerFor(Order.class)::readValue} of Jackson, or
   * {@code Order::toByteArray} and {@code Order::parseFrom} of protobuf.
   *
   * <p>A checked exception becomes the cause of an {@link IllegalArgumentException}. In a {@link
   * DecodingException}, it is {@link DecodingException#thrown}.
   */
  static <T> Codec<T> ofBytes(Encoder<? super T> encoder, Decoder<? extends T> decoder) {
    Objects.requireNonNull(encoder, "encoder");
    Objects.requireNonNull(decoder, "decoder");
    return of(
        value -> Bytes.copyOf(CodecFailure.unchecked(() -> encoder.encode(value), "encoded")),
        bytes -> CodecFailure.unchecked(() -> decoder.decode(bytes.toByteArray()), "decoded"));
  }

  /** One half of {@link #ofBytes}. */
  @FunctionalInterface
  interface Encoder<T> {
    /** Encodes a value. */
    byte[] encode(T value) throws Exception;
  }

  /** The other half of {@link #ofBytes}. */
  @FunctionalInterface
  interface Decoder<T> {
    /** Decodes a value, or throws any exception if the bytes are not a valid encoding. */
    T decode(byte[] bytes) throws Exception;
  }

  /** Returns the codec for text in UTF-8. */
  static Codec<String> utf8() {
    return StandardCodec.UTF8;
  }

  /**
   * Returns the codec for 64-bit integers as decimal digits, which other tools can read and write.
   * It ignores a byte order mark of UTF-8, and white space and line ends around the number.
   */
  static Codec<Long> int64() {
    return StandardCodec.INT64;
  }
}
