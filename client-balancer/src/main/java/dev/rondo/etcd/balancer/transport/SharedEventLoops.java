package dev.rondo.etcd.balancer.transport;

import dev.rondo.etcd.balancer.dns.EventLoops;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.NettyRuntime;
import io.netty.util.concurrent.EventExecutor;
import java.net.InetSocketAddress;
import java.util.concurrent.Executor;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The event loops of all connections. They start with the first connection, and end when the last
 * one is closed.
 *
 * <p>gRPC has event loops that all its channels share, but ends them a second after their last use.
 * If an application server has closed the class loader of the application by then, they cannot load
 * the classes for it, and stay forever.
 */
public final class SharedEventLoops implements AutoCloseable {
  // both guarded by the class
  private static @Nullable SharedEventLoops current;
  private static int users;

  private final EventLoopGroup loops;
  private final Class<? extends Channel> channelType;

  @SuppressWarnings("deprecation") // the replacement in Netty 4.2 is missing in 4.1
  private SharedEventLoops() {
    // as many as gRPC has: Netty's default is two for each processor
    int size =
        System.getProperty("io.netty.eventLoopThreads") == null
            ? NettyRuntime.availableProcessors()
            : 0;
    Executor threads = EventLoops.threads("rondo-io", SharedEventLoops.class.getClassLoader());
    if (isEpollAvailable()) {
      loops = new EpollEventLoopGroup(size, threads);
      channelType = EpollSocketChannel.class;
    } else {
      loops = new NioEventLoopGroup(size, threads);
      channelType = NioSocketChannel.class;
    }
  }

  /** Returns whether the application has Netty's epoll transport, which takes less CPU time. */
  private static boolean isEpollAvailable() {
    try {
      return Epoll.isAvailable() && fitsNetty();
    } catch (LinkageError e) {
      return false;
    }
  }

  /** An old native library loads, but lacks functions that a newer Netty calls when it connects. */
  private static boolean fitsNetty() {
    try {
      Class.forName("io.netty.channel.unix.Errors", true, Epoll.class.getClassLoader());
      return true;
    } catch (ClassNotFoundException | LinkageError e) {
      ConnectionLog.get()
          .warn(
              "Netty's epoll transport is incompatible with the other Netty jars, so the client"
                  + " uses NIO instead. Give all Netty jars the same version, for example by"
                  + " importing netty-bom: {}",
              e.toString());
      return false;
    }
  }

  /** Returns the event loops for a connection, which has to close them once. */
  public static synchronized SharedEventLoops open() {
    SharedEventLoops loops = current == null ? new SharedEventLoops() : current;
    current = loops;
    users++;
    return loops;
  }

  /**
   * Gives a channel the next of these event loops. With several, gRPC would set the deadline of
   * each call on another one, and wake it for that.
   */
  public void addTo(NettyChannelBuilder builder) {
    builder.eventLoopGroup(loops.next()).channelType(channelType, InetSocketAddress.class);
  }

  /** Returns whether one of the event loops has ended. Netty goes on giving it new connections. */
  public boolean hasEndedLoop() {
    return StreamSupport.stream(loops.spliterator(), false).anyMatch(EventExecutor::isShuttingDown);
  }

  /** Ends the event loops, and waits for that, unless other connections use them. */
  @Override
  public void close() {
    synchronized (SharedEventLoops.class) {
      users--;
      if (users > 0) {
        return;
      }
      current = null;
    }
    EventLoops.close(loops);
    EventLoops.awaitEnd(loops);
  }
}
