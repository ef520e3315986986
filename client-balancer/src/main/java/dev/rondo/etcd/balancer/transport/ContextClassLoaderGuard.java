package dev.rondo.etcd.balancer.transport;

import io.grpc.ManagedChannel;
import java.util.function.Supplier;

/**
 * Keeps the context class loaders of applications out of the shared threads that Rondo does not
 * make: those of gRPC, and event loops that the user gives it.
 *
 * <p>These threads start on first use, and they inherit the context class loader of the thread that
 * starts them. If a server has one Rondo for several web applications, the classes of an undeployed
 * one could not be unloaded as long as others have connections.
 */
public final class ContextClassLoaderGuard {
  private ContextClassLoaderGuard() {}

  /** Runs an action that may start shared threads, and returns its result. */
  public static <T> T start(Supplier<T> action) {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(ManagedChannel.class.getClassLoader());
    try {
      return action.get();
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  /** Runs an action that may start shared threads. */
  public static void start(Runnable action) {
    start(
        () -> {
          action.run();
          return true;
        });
  }
}
