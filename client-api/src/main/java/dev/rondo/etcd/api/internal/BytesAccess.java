package dev.rondo.etcd.api.internal;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Converts between arrays and {@code Bytes} without copying, for code that creates and reads
 * messages. Callers must never modify such an array.
 *
 * @param <B> the class {@code Bytes}, which this package must not depend on
 */
public abstract class BytesAccess<B> {
  private static @Nullable BytesAccess<?> granted;

  /** Only {@code Bytes} extends this class. */
  protected BytesAccess() {}

  /** Called once, by the static initializer of {@code Bytes}. */
  public static void grant(BytesAccess<?> access) {
    if (granted != null) {
      throw new IllegalStateException(
          "grant() was already called; only Bytes may call it, and only once");
    }
    granted = access;
  }

  /**
   * Returns the access to the arrays.
   *
   * @param empty {@code Bytes.EMPTY}; the reference to it runs the static initializer that grants
   *     access
   */
  @SuppressWarnings("unchecked") // only Bytes grants access, and only to itself
  public static <B> BytesAccess<B> of(B empty) {
    Objects.requireNonNull(empty);
    return (BytesAccess<B>) Objects.requireNonNull(granted);
  }

  /** Returns bytes backed by {@code array}, which must not be modified afterwards. */
  public abstract B wrap(byte[] array);

  /** Returns the array that backs {@code bytes}. It must not be modified. */
  public abstract byte[] unwrap(B bytes);
}
