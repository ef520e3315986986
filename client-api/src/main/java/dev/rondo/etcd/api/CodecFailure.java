package dev.rondo.etcd.api;

import java.util.concurrent.Callable;

/**
 * An unchecked wrapper for a checked exception that a function given to {@link Codec#ofBytes} has
 * thrown. The wrapper is needed because the methods of {@link Codec} declare no checked exceptions.
 */
final class CodecFailure extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  private CodecFailure(String action, Exception thrown) {
    super(
        "the value cannot be " + action + ": the codec threw " + thrown.getClass().getName(),
        thrown);
  }

  /**
   * Runs an encoder or a decoder, and wraps any checked exception that it throws.
   *
   * @param action "encoded" or "decoded", for use in the exception's message
   */
  static <T> T unchecked(Callable<T> step, String action) {
    try {
      return step.call();
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new CodecFailure(action, e);
    }
  }

  /**
   * Unwraps a {@code CodecFailure} to get the exception that the application's function threw.
   * Returns any other exception unchanged.
   */
  static Exception original(Exception thrown) {
    return thrown instanceof CodecFailure && thrown.getCause() instanceof Exception cause
        ? cause
        : thrown;
  }
}
