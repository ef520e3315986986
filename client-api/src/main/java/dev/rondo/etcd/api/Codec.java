package dev.rondo.etcd.api;

import java.util.Objects;
import java.util.function.Function;

/**
 * Converts values of one type to bytes and back. Implementations must be safe for use by many
 * threads.
 *
 * <pre>{@code
 * Codec<URI> address = Codec.of(uri -> Bytes.utf8(uri.toString()), bytes -> URI.create(bytes.utf8()));
 * kv.put("orders", URI.create("http://10.0.0.7:8080"), address);
 * URI read = kv.get("orders").orElseThrow().value(address);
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

  /** Returns the codec for text in UTF-8. */
  static Codec<String> utf8() {
    return StandardCodec.UTF8;
  }

  /**
   * Returns the codec for 64-bit integers as decimal digits, which other tools can read and write.
   */
  static Codec<Long> int64() {
    return StandardCodec.INT64;
  }
}
