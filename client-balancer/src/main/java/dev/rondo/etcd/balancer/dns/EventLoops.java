package dev.rondo.etcd.balancer.dns;

import dev.rondo.etcd.balancer.internal.time.DaemonThreads;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Creates event loops for a single purpose, and ends event loops. */
public final class EventLoops {
  private EventLoops() {}

  /** Returns an event loop with one daemon thread, which is started when it is needed. */
  @SuppressWarnings("deprecation") // the replacement in Netty 4.2 is missing in 4.1
  public static EventLoopGroup one(String name, @Nullable ClassLoader loader) {
    return new NioEventLoopGroup(1, threads(name, loader));
  }

  /**
   * Returns what starts the threads of event loops, with this context class loader.
   *
   * <p>Netty is faster on its own class of threads, which always inherits from its creator. So a
   * thread that has nothing to pass on creates each of them.
   */
  public static Executor threads(String name, @Nullable ClassLoader loader) {
    ThreadFactory creators = new DaemonThreads(name, loader);
    ThreadFactory netty = new DefaultThreadFactory(name, true, Thread.NORM_PRIORITY, null);
    return loop -> creators.newThread(() -> start(netty, loop)).start();
  }

  private static void start(ThreadFactory threads, Runnable loop) {
    try {
      threads.newThread(loop).start();
    } catch (OutOfMemoryError e) { // no thread can be made, and Netty counts the loop as started
      loop.run();
    }
  }

  /** Ends the event loops. Close their channels first: a loop that is busy leaves them open. */
  public static void close(@Nullable EventLoopGroup loops) {
    if (loops != null) {
      var unused = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
  }

  /**
   * Waits until the event loops have ended, for at most a second: code of the application may block
   * them. Returns immediately if the caller is one of them.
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
