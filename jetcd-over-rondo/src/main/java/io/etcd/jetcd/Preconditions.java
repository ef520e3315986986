package io.etcd.jetcd;

/** Static methods that check arguments and state. */
public class Preconditions {
  /** Throws an {@link IllegalArgumentException} unless {@code isValid}. */
  public static void checkArgument(boolean isValid, String problem) {
    if (!isValid) {
      throw new IllegalArgumentException(problem);
    }
  }

  /** Throws an {@link IllegalStateException} unless {@code isValid}. */
  public static void checkState(boolean isValid, String problem) {
    if (!isValid) {
      throw new IllegalStateException(problem);
    }
  }
}
