package dev.rondo.etcd.companion.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;

/** Serves a handler on a free port. */
final class Http1Server implements AutoCloseable {
  @SuppressWarnings("deprecation") // its replacement needs Netty 4.2
  private final EventLoopGroup loop = new NioEventLoopGroup(1);

  private final int port;

  Http1Server(RequestHandler handler) {
    var listener =
        new ServerBootstrap()
            .group(loop)
            .channel(NioServerSocketChannel.class)
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel connection) {
                    handler.serveHttp1(connection.pipeline());
                  }
                })
            .bind("127.0.0.1", 0)
            .syncUninterruptibly();
    port = ((InetSocketAddress) listener.channel().localAddress()).getPort();
  }

  GatewayClient client() {
    return GatewayClient.plain("http://127.0.0.1:" + port);
  }

  @Override
  public void close() {
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }
}
