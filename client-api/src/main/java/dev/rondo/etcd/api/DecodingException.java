package dev.rondo.etcd.api;

import dev.rondo.etcd.api.internal.Internal;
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
  private static final String KEY_IS_NO_TEXT = "the key is not UTF-8";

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

  /**
   * Decodes a value for a typed view, in which any failure must cost that value only. A value whose
   * key is not UTF-8 counts as undecodable, because the view has no name for it.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings("InvalidBlockTag") // javadoc allows @hidden on methods
  public static <T> T decodeEntry(Codec<T> codec, KeyValue kv) {
    if (!KeyText.isText(kv.key())) {
      throw new DecodingException(describe(kv), kv, new IllegalArgumentException(KEY_IS_NO_TEXT));
    }
    try {
      return decode(codec, kv.value(), kv);
    } catch (Error e) { // such as a stack overflow at nested JSON
      throw new DecodingException(describe(kv), kv, new IllegalArgumentException(e));
    }
  }

  /** Names the class of an exception, and that of its cause: wrappers alone say little. */
  private static String reason(Exception thrown) {
    String message = String.valueOf(thrown.getMessage());
    if (RETURNED_NULL.equals(message) || KEY_IS_NO_TEXT.equals(message)) {
      return message;
    }
    Throwable cause = thrown.getCause();
    return "the codec threw "
        + thrown.getClass().getName()
        + (cause == null ? "" : ", caused by " + cause.getClass().getName())
        + "; see DecodingException.thrown() for details";
  }

  private static String describe(KeyValue kv) {
    return "the value of "
        + KeyText.of(kv.key())
        + ", last changed at revision "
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
