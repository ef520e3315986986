package dev.rondo.etcd.api;

import java.util.Objects;
import java.util.function.Function;

/**
 * Converts values of one type to bytes and back, so that you can store your own objects in etcd.
 * Implementations must be thread-safe.
 *
 * <pre>{@code
 * Codec<Duration> duration =
 *     Codec.of(value -> Bytes.utf8(value.toString()), bytes -> Duration.parse(bytes.utf8()));
 * kv.put("timeout", Duration.ofSeconds(3), duration);
 * Duration read = kv.get("timeout").orElseThrow().value(duration);
 * }</pre>
 *
 * <p>Results hold the raw bytes, and a value is decoded only when you call a method such as {@link
 * KeyValue#value(Codec)}. You can therefore use the same codec for reads, transaction results,
 * watch events and caches.
 *
 * <p>Use {@link #ofBytes} to adapt a library such as Jackson or protobuf. {@link #utf8()} and
 * {@link #int64()} are built in.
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
   * Returns a codec that delegates to the two given functions. Both functions must be thread-safe,
   * and must not return null.
   *
   * @param decode may throw any exception if the bytes are invalid. {@link KeyValue#value(Codec)}
   *     then throws a {@link DecodingException}.
   */
  static <T> Codec<T> of(Function<? super T, Bytes> encode, Function<Bytes, ? extends T> decode) {
    return new StandardCodec<>(
        Objects.requireNonNull(encode, "encode"), Objects.requireNonNull(decode, "decode"));
  }

  /**
   * Returns a codec that delegates to two functions that work on byte arrays and may throw checked
   * exceptions. Both functions must be thread-safe, and must not return null. You can pass the
   * methods of most serialization libraries directly:
   *
   * <ul>
   *   <li>Jackson: {@code mapper::writeValueAsBytes} and {@code
   *       mapper.readerFor(Order.class)::readValue}
   *   <li>protobuf: {@code Order::toByteArray} and {@code Order::parseFrom}
   * </ul>
   *
   * <p>If a function throws a checked exception, the codec wraps it in an {@link
   * IllegalArgumentException}. {@link KeyValue#value(Codec)} and {@link Bytes#as} throw a {@link
   * DecodingException} instead, whose {@link DecodingException#thrown thrown()} method returns the
   * original checked exception.
   */
  static <T> Codec<T> ofBytes(Encoder<? super T> encoder, Decoder<? extends T> decoder) {
    Objects.requireNonNull(encoder, "encoder");
    Objects.requireNonNull(decoder, "decoder");
    return of(
        value -> Bytes.copyOf(CodecFailure.unchecked(() -> encoder.encode(value), "encoded")),
        bytes -> CodecFailure.unchecked(() -> decoder.decode(bytes.toByteArray()), "decoded"));
  }

  /** A function that converts a value to a byte array, for use with {@link #ofBytes}. */
  @FunctionalInterface
  interface Encoder<T> {
    /** Encodes a value. */
    byte[] encode(T value) throws Exception;
  }

  /** A function that converts a byte array to a value, for use with {@link #ofBytes}. */
  @FunctionalInterface
  interface Decoder<T> {
    /** Decodes a value, or throws any exception if the bytes are not a valid encoding. */
    T decode(byte[] bytes) throws Exception;
  }

  /** Returns a codec that stores strings as UTF-8. */
  static Codec<String> utf8() {
    return StandardCodec.UTF8;
  }

  /**
   * Returns a codec that stores 64-bit integers as decimal text, so that other tools can read and
   * write them. When it decodes, the codec ignores a leading UTF-8 byte order mark, and any white
   * space or line breaks around the number.
   */
  static Codec<Long> int64() {
    return StandardCodec.INT64;
  }
}
