package dev.rondo.etcd.companion.front;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Chooses the members in turn, and connects to them. Confined to the event loop. */
final class MemberRotation {
  private final Supplier<List<InetSocketAddress>> members;
  private final EventLoop loop;
  private final ChannelGroup sockets;
  private long turn;

  /**
   * Creates a rotation that begins with the first member.
   *
   * @param sockets receives each connection, so that it is closed with the front
   */
  MemberRotation(Supplier<List<InetSocketAddress>> members, EventLoop loop, ChannelGroup sockets) {
    this.members = members;
    this.loop = loop;
    this.sockets = sockets;
  }

  /**
   * Finds a connection to the next member. Skips members that refuse it, as one does while it
   * stops.
   *
   * @param client ends the search by closing
   * @param connector returns a connection to a member, which may be an existing one
   * @param onNone runs instead of {@code onConnected} if no member can be reached
   */
  void next(
      Channel client,
      Function<InetSocketAddress, ChannelFuture> connector,
      Consumer<Channel> onConnected,
      Runnable onNone) {
    var order = new ArrayList<>(members.get());
    if (!order.isEmpty()) {
      Collections.rotate(order, -Math.floorMod(turn++, order.size()));
    }
    tryNext(order.iterator(), client, connector, onConnected, onNone);
  }

  private static void tryNext(
      Iterator<InetSocketAddress> untried,
      Channel client,
      Function<InetSocketAddress, ChannelFuture> connector,
      Consumer<Channel> onConnected,
      Runnable onNone) {
    if (!untried.hasNext() || !client.isActive()) {
      onNone.run();
      return;
    }
    var connecting = connector.apply(untried.next());
    var unused =
        connecting.addListener(
            done -> {
              if (done.isSuccess()) {
                onConnected.accept(connecting.channel());
              } else {
                tryNext(untried, client, connector, onConnected, onNone);
              }
            });
  }

  /** Opens a connection that does not read yet. */
  ChannelFuture connect(InetSocketAddress member) {
    var host = member.getAddress();
    var connecting =
        new Bootstrap()
            .group(loop)
            .channel(NioSocketChannel.class)
            .option(ChannelOption.AUTO_READ, false)
            .handler(new ChannelInboundHandlerAdapter())
            .connect(
                host.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : host,
                member.getPort());
    sockets.add(connecting.channel());
    return connecting;
  }
}
