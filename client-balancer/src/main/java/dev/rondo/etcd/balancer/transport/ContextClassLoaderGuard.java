package dev.rondo.etcd.balancer.transport;

import dev.rondo.etcd.balancer.internal.runtime.NettyThreadLocals;
import io.grpc.ManagedChannel;
import java.util.function.Supplier;

/**
 * Prevents an application's context class loader from leaking into shared threads that Rondo does
 * not create itself: gRPC's threads, and event loops that the user supplies.
 *
 * <p>These threads start on first use, and inherit the context class loader of the thread that
 * starts them. Suppose that an application server shares one copy of Rondo among several web
 * applications. Without this guard, the classes of an undeployed application could not be unloaded
 * as long as the other applications have open connections.
 */
public final class ContextClassLoaderGuard {
  private ContextClassLoaderGuard() {}

  /**
   * Runs an action that may start shared threads, with gRPC's class loader as the context class
   * loader, and returns the action's result. The action leaves no {@linkplain NettyThreadLocals
   * thread-local map} behind.
   */
  public static <T> T start(Supplier<T> action) {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(ManagedChannel.class.getClassLoader());
    try {
      return NettyThreadLocals.removeAfter(action);
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  /**
   * Runs an action that may start shared threads, with gRPC's class loader as the context class
   * loader.
   */
  public static void start(Runnable action) {
    start(
        () -> {
          action.run();
          return true;
        });
  }
}
