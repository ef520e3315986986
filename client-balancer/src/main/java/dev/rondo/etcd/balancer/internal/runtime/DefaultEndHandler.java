package dev.rondo.etcd.balancer.internal.runtime;

import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Detects that the application has not overridden a listener's {@code onEnd} method, so that the
 * client can report the end itself. The default {@code onEnd} of every listener interface calls
 * {@link #run}, and the client calls {@code onEnd} through {@link #isReachedBy}.
 *
 * <p>Unlike reflection, this also works for a wrapper that overrides {@code onEnd} only to forward
 * it to a listener that is a lambda.
 */
public final class DefaultEndHandler {
  private static final ThreadLocal<@Nullable AtomicBoolean> REACHED = new ThreadLocal<>();

  private DefaultEndHandler() {}

  /**
   * Records that a default {@code onEnd} method is running. Has no effect outside of {@link
   * #isReachedBy}.
   */
  public static void run() {
    AtomicBoolean isReached = REACHED.get();
    if (isReached != null) {
      isReached.set(true);
    }
  }

  /**
   * Runs {@code call}, which should call a listener's {@code onEnd}, and returns whether a default
   * {@code onEnd} method ran as a result.
   */
  public static boolean isReachedBy(Runnable call) {
    AtomicBoolean isReached = new AtomicBoolean();
    REACHED.set(isReached);
    try {
      call.run();
    } finally {
      REACHED.remove();
    }
    return isReached.get();
  }
}
