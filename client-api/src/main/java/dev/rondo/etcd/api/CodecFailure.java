package dev.rondo.etcd.api;

import java.util.concurrent.Callable;

/** Carries a checked exception through the methods of a {@link Codec}. */
final class CodecFailure extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  private CodecFailure(String action, Exception thrown) {
    super(
        "the value cannot be " + action + ": the codec threw " + thrown.getClass().getName(),
        thrown);
  }

  /** Runs a step of a codec. The action is "encoded" or "decoded". */
  static <T> T unchecked(Callable<T> step, String action) {
    try {
      return step.call();
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new CodecFailure(action, e);
    }
  }

  /** Returns what the application's function has thrown. */
  static Exception original(Exception thrown) {
    return thrown instanceof CodecFailure && thrown.getCause() instanceof Exception cause
        ? cause
        : thrown;
  }
}
