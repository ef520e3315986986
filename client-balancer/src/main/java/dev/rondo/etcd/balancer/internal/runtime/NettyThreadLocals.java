package dev.rondo.etcd.balancer.internal.runtime;

import io.netty.util.concurrent.FastThreadLocal;
import java.util.function.Supplier;

/**
 * Keeps Netty's thread-local map from leaking an application's class loader.
 *
 * <p>Netty leaves a map in each thread that builds a channel, sends a request or reads a response,
 * and only that thread can remove the map. An application server's threads outlive the application,
 * so code that may reach Netty on a caller's thread removes the map before it returns. A map that
 * had entries before belongs to the application's own use of Netty, and is left alone.
 */
public final class NettyThreadLocals {
  private static final boolean CAN_LEAK = canLeak();

  private NettyThreadLocals() {}

  private static boolean canLeak() {
    try {
      ClassLoader netty = FastThreadLocal.class.getClassLoader();
      // An executable jar of Spring Boot has its own class loader, but is never undeployed.
      return NettyFlightRecorder.isUnloadable(netty)
          && !netty.getClass().getName().startsWith("org.springframework.boot.loader.");
    } catch (LinkageError | SecurityException e) { // LibraryCheck reports it if Netty is missing
      return false;
    }
  }

  /**
   * Runs {@code action}, and then removes Netty's thread-local map if the action has created it.
   */
  public static <T> T removeAfter(Supplier<T> action) {
    boolean isNeeded = needsRemoval();
    try {
      return action.get();
    } finally {
      removeIf(isNeeded);
    }
  }

  /**
   * Returns whether a map that this thread gets from now on must be removed. Together with {@link
   * #removeIf}, this replaces {@link #removeAfter} where each call would allocate a lambda.
   */
  public static boolean needsRemoval() {
    return CAN_LEAK && FastThreadLocal.size() == 0;
  }

  /** Removes this thread's map if {@link #needsRemoval} has returned true. */
  public static void removeIf(boolean isNeeded) {
    if (isNeeded) {
      FastThreadLocal.removeAll();
    }
  }
}
