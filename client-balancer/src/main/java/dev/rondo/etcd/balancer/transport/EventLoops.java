package dev.rondo.etcd.balancer.transport;

import dev.rondo.etcd.balancer.internal.runtime.DaemonThreads;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Helper methods that create Netty event loops and their threads, and shut them down. */
public final class EventLoops {
  private EventLoops() {}

  /** Returns an event loop with one daemon thread, which is started when it is needed. */
  @SuppressWarnings("deprecation") // Netty 4.1 lacks the replacement that 4.2 has
  public static EventLoopGroup one(String name, @Nullable ClassLoader loader) {
    return new NioEventLoopGroup(1, threads(name, loader));
  }

  /**
   * Returns an executor that starts the threads for event loops, with the given context class
   * loader.
   *
   * <p>Netty is faster on its own {@code Thread} subclass, but a thread of that class always
   * inherits state, such as inheritable thread-locals, from the thread that creates it. To keep the
   * caller's state out of the event loops, each Netty thread is created by a short-lived helper
   * thread that has no such state.
   */
  public static Executor threads(String name, @Nullable ClassLoader loader) {
    ThreadFactory creators = new DaemonThreads(name, loader);
    ThreadFactory netty = new DefaultThreadFactory(name, true, Thread.NORM_PRIORITY, null);
    return loop -> creators.newThread(() -> start(netty, loop)).start();
  }

  private static void start(ThreadFactory threads, Runnable loop) {
    try {
      threads.newThread(loop).start();
    } catch (OutOfMemoryError e) { // no new thread is possible, but Netty expects the loop to run
      loop.run();
    }
  }

  /**
   * Starts to shut down the event loops. Close their channels first, because a busy loop would
   * leave them open.
   */
  public static void close(@Nullable EventLoopGroup loops) {
    if (loops != null) {
      var unused = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
  }

  /**
   * Waits until the event loops have terminated. Waits for at most a second, because application
   * code may be blocking a loop. Returns immediately if it is called on one of these loops.
   */
  public static void awaitEnd(@Nullable EventLoopGroup loops) {
    if (loops == null) {
      return;
    }
    for (EventExecutor loop : loops) {
      if (loop.inEventLoop()) {
        return;
      }
    }
    var unused = loops.terminationFuture().awaitUninterruptibly(1, TimeUnit.SECONDS);
  }
}
