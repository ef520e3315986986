package dev.rondo.etcd.balancer.transport;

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
 * The Netty event loops that all {@code Connection} objects in a class loader share. The loops are
 * reference-counted: they are created for the first user, and shut down when the last user has
 * closed them.
 *
 * <p>gRPC has shared event loops too, but shuts them down one second after their last use. If an
 * application server has closed the application's class loader by then, those loops cannot load the
 * classes that they need to shut down, and keep running forever.
 */
public final class SharedEventLoops implements AutoCloseable {
  // Both fields are guarded by SharedEventLoops.class.
  private static @Nullable SharedEventLoops current;
  private static int users;

  private final EventLoopGroup loops;
  private final Class<? extends Channel> channelType;

  @SuppressWarnings("deprecation") // the replacement from Netty 4.2 does not exist in 4.1
  private SharedEventLoops() {
    // One thread per CPU core, as in gRPC, unless Netty's system property sets the number. Netty's
    // own default would be two per core.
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

  /**
   * Returns whether the application has a working version of Netty's epoll transport, which uses
   * less CPU time than NIO.
   */
  private static boolean isEpollAvailable() {
    try {
      return Epoll.isAvailable() && isEpollCompatible();
    } catch (LinkageError e) {
      return false;
    }
  }

  /**
   * Returns whether epoll's native library is compatible with the other Netty jars. An old native
   * library loads without an error, but lacks functions that a newer Netty calls when it connects.
   */
  private static boolean isEpollCompatible() {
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

  /**
   * Returns the shared event loops, and creates them if necessary. The caller must call {@link
   * #close} exactly once.
   */
  public static synchronized SharedEventLoops open() {
    SharedEventLoops loops = current == null ? new SharedEventLoops() : current;
    current = loops;
    users++;
    return loops;
  }

  /**
   * Assigns one of the event loops to a channel, in round-robin order. If the channel had the whole
   * group, gRPC would schedule each call's deadline timer on a different loop from the one that
   * does the I/O, and so wake a second thread for every call.
   */
  public void addTo(NettyChannelBuilder builder) {
    builder.eventLoopGroup(loops.next()).channelType(channelType, InetSocketAddress.class);
  }

  /**
   * Returns whether one of the event loops has terminated or is shutting down. Netty does not skip
   * such a loop, and keeps assigning new connections to it.
   */
  public boolean hasEndedLoop() {
    return StreamSupport.stream(loops.spliterator(), false).anyMatch(EventExecutor::isShuttingDown);
  }

  /**
   * Releases the caller's reference. If it was the last one, shuts the event loops down and waits
   * for them to terminate.
   */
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
