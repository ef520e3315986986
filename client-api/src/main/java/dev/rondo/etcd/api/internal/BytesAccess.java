package dev.rondo.etcd.api.internal;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Converts between byte arrays and {@code Bytes} without copying, for the code that builds requests
 * and reads responses. The array is shared with an immutable {@code Bytes} object, so callers must
 * never modify it.
 *
 * @param <B> always {@code Bytes}. It is a type parameter because {@code Bytes} depends on this
 *     package, so this package must not depend on {@code Bytes}.
 */
public abstract class BytesAccess<B> {
  private static @Nullable BytesAccess<?> granted;

  /** Only {@code Bytes} extends this class. */
  protected BytesAccess() {}

  /** Registers the only implementation. Called once, by the static initializer of {@code Bytes}. */
  public static void grant(BytesAccess<?> access) {
    if (granted != null) {
      throw new IllegalStateException(
          "internal error: BytesAccess.grant was called twice; this is a bug in Rondo, unless"
              + " the application has called this internal method");
    }
    granted = access;
  }

  /**
   * Returns the implementation that {@code Bytes} has registered.
   *
   * @param empty any {@code Bytes} object, usually {@code Bytes.EMPTY}. Requiring an instance
   *     ensures that the static initializer of {@code Bytes} has run and has called {@link #grant}.
   */
  @SuppressWarnings("unchecked") // only Bytes calls grant(), with a BytesAccess<Bytes>
  public static <B> BytesAccess<B> of(B empty) {
    Objects.requireNonNull(empty);
    return (BytesAccess<B>) Objects.requireNonNull(granted);
  }

  /** Returns bytes backed by {@code array}, which must not be modified afterwards. */
  public abstract B wrap(byte[] array);

  /** Returns the array that backs {@code bytes}. It must not be modified. */
  public abstract byte[] unwrap(B bytes);
}
