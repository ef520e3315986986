package dev.rondo.etcd.companion.console;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.InetSocketAddress;
import java.util.concurrent.Executor;

/** Listens for the console's requests on the loopback address. */
public final class ConsoleServer {
  private static final String HOST = "127.0.0.1";

  private ConsoleServer() {}

  /**
   * Serves until the event loop shuts down, and returns the console's URL.
   *
   * @param actions a single thread, which may block
   * @throws IllegalStateException if the port is in use
   */
  public static String start(
      ConsoleSettings settings, ControlledCluster cluster, EventLoop loop, Executor actions) {
    var routes =
        new ConsoleRoutes(
            cluster, new ConsoleAccess(settings.token()), new FrameStreams(cluster, loop), actions);
    var bound =
        new ServerBootstrap()
            .group(loop)
            .channel(NioServerSocketChannel.class)
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel connection) {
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
              + bound.cause().getMessage(),
          bound.cause());
    }
    return "http://" + HOST + ":" + ((InetSocketAddress) bound.channel().localAddress()).getPort();
  }
}
