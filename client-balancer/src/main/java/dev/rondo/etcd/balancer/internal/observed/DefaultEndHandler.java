package dev.rondo.etcd.balancer.internal.observed;

import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The default of the method {@code onEnd} in all listeners. It tells its caller that the
 * application has no handler of its own. Unlike reflection, this also sees through a listener that
 * only passes the end on to a lambda.
 */
public final class DefaultEndHandler {
  private static final ThreadLocal<@Nullable AtomicBoolean> REACHED = new ThreadLocal<>();

  private DefaultEndHandler() {}

  /** Called by the default method. Has no effect outside of {@link #isReachedBy}. */
  public static void run() {
    AtomicBoolean isReached = REACHED.get();
    if (isReached != null) {
      isReached.set(true);
    }
  }

  /** Makes a call of {@code onEnd}, and returns whether that has reached a default method. */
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
