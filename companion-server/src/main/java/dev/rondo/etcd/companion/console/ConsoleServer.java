package dev.rondo.etcd.companion.console;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.InetSocketAddress;
import java.util.concurrent.Executor;

/** Listens for the console's requests on the loopback address. */
public final class ConsoleServer implements AutoCloseable {
  private static final String HOST = "127.0.0.1";

  private final Channel listening;
  private final String url;

  private ConsoleServer(Channel listening) {
    this.listening = listening;
    this.url = "http://" + HOST + ":" + ((InetSocketAddress) listening.localAddress()).getPort();
  }

  /**
   * Starts to serve.
   *
   * @param actions a single thread, which may block
   * @throws IllegalStateException if the port is in use
   */
  public static ConsoleServer start(
      ConsoleSettings settings, ControlledCluster cluster, EventLoop loop, Executor actions) {
    var routes =
        new ConsoleRoutes(
            cluster, new ConsoleAccess(settings.token()), new FrameStreams(cluster, loop), actions);
    var connections = new DefaultChannelGroup(loop);
    var bound =
        new ServerBootstrap()
            .group(loop)
            .channel(NioServerSocketChannel.class)
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel connection) {
                    connections.add(connection);
                    routes.serveHttp1(connection.pipeline());
                  }
                })
            .bind(HOST, settings.port())
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IllegalStateException(
          "the console cannot listen on "
              + HOST
              + ":"
              + settings.port()
              + ": "
              + bound.cause().getMessage()
              + "; free the port, or choose another one (0 means any free port)",
          bound.cause());
    }
    var unused =
        bound
            .channel()
            .closeFuture()
            .addListener(closed -> connections.forEach(ConsoleServer::hangUp));
    return new ConsoleServer(bound.channel());
  }

  /** Bypasses the handler of HTTP, which would wait for the end of a stream of events. */
  private static void hangUp(Channel connection) {
    var unused = connection.pipeline().firstContext().close();
  }

  public String url() {
    return url;
  }

  /**
   * Has the event loop close the port and all connections. A shutdown of the loop alone leaves them
   * open if it comes during a task.
   */
  @Override
  public void close() {
    var unused = listening.close();
  }
}
