package dev.rondo.etcd.testing;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Closes several resources, even if some of them fail to close. */
public final class Closing {
  private Closing() {}

  /**
   * Runs all actions, and then throws the first failure, with the others as suppressed exceptions.
   */
  public static void all(List<Runnable> closings) {
    RuntimeException failure = null;
    for (var closing : closings) {
      failure = after(failure, closing);
    }
    if (failure != null) {
      throw failure;
    }
  }

  private static @Nullable RuntimeException after(
      @Nullable RuntimeException before, Runnable closing) {
    try {
      closing.run();
      return before;
    } catch (RuntimeException e) {
      if (before == null) {
        return e;
      }
      before.addSuppressed(e);
      return before;
    }
  }
}
