package dev.rondo.etcd.companion.front;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** Listens at the one address of a cluster, and spreads what arrives over the members. */
public final class BalancingListener implements AutoCloseable {
  private final Channel listening;
  private final int port;

  private BalancingListener(Channel listening) {
    this.listening = listening;
    this.port = ((InetSocketAddress) listening.localAddress()).getPort();
  }

  /**
   * Starts a balancer of TCP connections.
   *
   * @param members returns the addresses of the members that run, and does not block
   * @throws IllegalStateException if the port is in use
   */
  public static BalancingListener ofConnections(
      InetSocketAddress address, Supplier<List<InetSocketAddress>> members, EventLoop loop) {
    return start(address, members, loop, SocketForwarder::serve);
  }

  /** Starts a balancer of gRPC calls without TLS. Otherwise as {@link #ofConnections}. */
  public static BalancingListener ofRequests(
      InetSocketAddress address, Supplier<List<InetSocketAddress>> members, EventLoop loop) {
    return start(address, members, loop, CallDispatcher::serve);
  }

  private static BalancingListener start(
      InetSocketAddress address,
      Supplier<List<InetSocketAddress>> members,
      EventLoop loop,
      BiConsumer<SocketChannel, MemberRotation> service) {
    var sockets = new DefaultChannelGroup(loop);
    var rotation = new MemberRotation(members, loop, sockets);
    var bound =
        new ServerBootstrap()
            .group(loop)
            .channel(NioServerSocketChannel.class)
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel client) {
                    sockets.add(client);
                    service.accept(client, rotation);
                  }
                })
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      var text = address.getHostString() + ":" + address.getPort();
      throw new IllegalStateException(
          "the front (load balancer) cannot listen on "
              + text
              + ": "
              + bound.cause().getMessage()
              + "; free the port, or choose another address or port (0 means any free port)",
          bound.cause());
    }
    var unused =
        bound
            .channel()
            .closeFuture()
            .addListener(closed -> sockets.forEach(BalancingListener::hangUp));
    return new BalancingListener(bound.channel());
  }

  /** Closes the socket directly: the handler of HTTP/2 would first try to write. */
  private static void hangUp(Channel socket) {
    socket.unsafe().close(socket.voidPromise());
  }

  /** Returns the port, which is not 0. */
  public int port() {
    return port;
  }

  /** Has the event loop close the port and all connections. */
  @Override
  public void close() {
    var unused = listening.close();
  }
}
