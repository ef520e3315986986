package dev.rondo.etcd.api;

import dev.rondo.etcd.api.internal.KeyText;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a {@link Codec} cannot decode a key or value. The code is {@link Code#UNDECODABLE}.
 *
 * <p>The message names the {@link #key}, escaped and cut to 200 bytes, but never the bytes that
 * were to be decoded. Exceptions of codecs often quote the input, so the codec's exception is not
 * the {@linkplain #getCause cause}, which would be logged. It is available from {@link #thrown}.
 */
public final class DecodingException extends EtcdException {
  private static final long serialVersionUID = 1L;
  private static final String RETURNED_NULL = "the codec returned null";

  private final transient @Nullable KeyValue kv; // null if the key is unknown
  private final transient Exception thrown;

  private DecodingException(String what, @Nullable KeyValue kv, Exception thrown) {
    super(
        Code.UNDECODABLE,
        WriteOutcome.NOT_APPLIED,
        new Call("decode", null, 0),
        what + " cannot be decoded: " + reason(thrown),
        null);
    this.kv = kv;
    this.thrown = thrown;
  }

  /**
   * Decodes {@code bytes}.
   *
   * @param kv the key whose value the bytes are; null if unknown
   */
  static <T> T decode(Codec<T> codec, Bytes bytes, @Nullable KeyValue kv) {
    try {
      return Objects.requireNonNull(codec.decode(bytes), RETURNED_NULL);
    } catch (Exception e) { // codecs in Kotlin throw checked exceptions
      throw new DecodingException(
          kv == null ? bytes.size() + " bytes" : describe(kv), kv, CodecFailure.original(e));
    }
  }

  /** Names the class of an exception, and that of its cause: wrappers alone say little. */
  private static String reason(Exception thrown) {
    if (RETURNED_NULL.equals(thrown.getMessage())) {
      return RETURNED_NULL;
    }
    Throwable cause = thrown.getCause();
    return "the codec threw "
        + thrown.getClass().getName()
        + (cause == null ? "" : ", caused by " + cause.getClass().getName())
        + "; see thrown()";
  }

  private static String describe(KeyValue kv) {
    return "the value of "
        + KeyText.of(kv.key())
        + ", changed last at revision "
        + kv.modRevision()
        + ",";
  }

  /**
   * Returns the key whose value could not be decoded; empty if the bytes were not decoded as the
   * value of a key.
   */
  public Optional<Bytes> key() {
    return Optional.ofNullable(kv).map(KeyValue::key);
  }

  /** Returns the mod revision of that key; {@link Revision#NONE} if there is no key. */
  public Revision modRevision() {
    return kv == null ? Revision.NONE : kv.modRevision();
  }

  /** Returns the exception of the codec. Its message may quote the value. */
  public Exception thrown() {
    return thrown;
  }
}
