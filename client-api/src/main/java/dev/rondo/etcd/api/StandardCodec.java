package dev.rondo.etcd.api;

import java.util.Objects;
import java.util.function.Function;

/**
 * A codec that delegates to two functions. It implements {@link Codec#of} and the built-in codecs.
 */
record StandardCodec<T>(Function<? super T, Bytes> encoder, Function<Bytes, ? extends T> decoder)
    implements Codec<T> {
  static final Codec<String> UTF8 = new StandardCodec<>(Bytes::utf8, Bytes::utf8);
  static final Codec<Long> INT64 =
      new StandardCodec<>(number -> Bytes.utf8(Long.toString(number)), StandardCodec::number);

  private static Long number(Bytes bytes) {
    String text = bytes.utf8();
    boolean hasByteOrderMark = text.startsWith("\uFEFF");
    return Long.valueOf(text.substring(hasByteOrderMark ? 1 : 0).strip());
  }

  @Override
  public Bytes encode(T value) {
    return encoder.apply(value);
  }

  @Override
  public T decode(Bytes bytes) {
    return decoder.apply(Objects.requireNonNull(bytes, "bytes"));
  }

  @Override
  public String toString() {
    return equals(UTF8) ? "Codec[utf8]" : equals(INT64) ? "Codec[int64]" : "Codec[functions]";
  }
}
