package dev.rondo.etcd.api;

import dev.rondo.etcd.api.internal.Internal;
import dev.rondo.etcd.api.internal.KeyText;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a {@link Codec} cannot decode a key or a value. The code is {@link Code#UNDECODABLE}.
 *
 * <p>The message includes the {@link #key} if it is known, escaped and truncated to 200 bytes. The
 * message never includes the value, which may be a secret. A codec's own exception often quotes its
 * input, so that exception is not attached as the {@linkplain #getCause cause}, where it would
 * appear in logs. Call {@link #thrown} to get it.
 */
public final class DecodingException extends EtcdException {
  private static final long serialVersionUID = 1L;
  private static final String RETURNED_NULL = "the codec returned null";
  private static final String KEY_NOT_UTF8 = "the key is not UTF-8";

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
   * Decodes {@code bytes}. Throws a {@code DecodingException} if the codec throws an exception or
   * returns null.
   *
   * @param kv the entry that has {@code bytes} as its value, or null if the key is unknown
   */
  static <T> T decode(Codec<T> codec, Bytes bytes, @Nullable KeyValue kv) {
    try {
      return Objects.requireNonNull(codec.decode(bytes), RETURNED_NULL);
    } catch (Exception e) { // a Kotlin codec can throw undeclared checked exceptions
      throw new DecodingException(
          kv == null ? bytes.size() + " bytes" : describe(kv), kv, CodecFailure.original(e));
    }
  }

  /**
   * Decodes a value for a typed view such as {@code TypedKv}. One bad value must not affect the
   * view's other values, so even an {@link Error} from the codec becomes a {@code
   * DecodingException}. An entry whose key is not valid UTF-8 also counts as undecodable, because a
   * typed view represents keys as strings.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings("InvalidBlockTag") // javadoc allows @hidden on methods
  public static <T> T decodeEntry(Codec<T> codec, KeyValue kv) {
    if (!KeyText.isText(kv.key())) {
      throw new DecodingException(describe(kv), kv, new IllegalArgumentException(KEY_NOT_UTF8));
    }
    try {
      return decode(codec, kv.value(), kv);
    } catch (Error e) { // such as a stack overflow caused by deeply nested JSON
      throw new DecodingException(describe(kv), kv, new IllegalArgumentException(e));
    }
  }

  /**
   * Describes why decoding failed, without the message of the codec's exception, which may quote
   * the value. The description includes the class of the exception and the class of its cause,
   * because the class of a wrapper exception alone says little.
   */
  private static String reason(Exception thrown) {
    String message = String.valueOf(thrown.getMessage());
    if (RETURNED_NULL.equals(message) || KEY_NOT_UTF8.equals(message)) {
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
   * Returns the key whose value could not be decoded. Returns empty if the key is unknown, for
   * example because the bytes were decoded with {@link Bytes#as}.
   */
  public Optional<Bytes> key() {
    return Optional.ofNullable(kv).map(KeyValue::key);
  }

  /**
   * Returns the revision at which the {@link #key} was last changed, or {@link Revision#NONE} if
   * the key is unknown.
   */
  public Revision modRevision() {
    return kv == null ? Revision.NONE : kv.modRevision();
  }

  /**
   * Returns the exception that the codec threw. Be careful when you log it, because its message may
   * quote the value.
   */
  public Exception thrown() {
    return thrown;
  }
}
