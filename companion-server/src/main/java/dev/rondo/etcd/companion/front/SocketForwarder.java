package dev.rondo.etcd.companion.front;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the bytes of one socket to another, as fast as that takes them, and then the end of the
 * input or the reset. A connection has one forwarder for each direction.
 */
final class SocketForwarder extends ChannelInboundHandlerAdapter {
  private static final Logger log = LoggerFactory.getLogger(SocketForwarder.class);

  private final SocketChannel target;

  private SocketForwarder(SocketChannel target) {
    this.target = target;
  }

  /** Joins a new connection to the next member, or resets it if all are down. */
  static void serve(SocketChannel client, MemberRotation rotation) {
    client.config().setAutoRead(false);
    rotation.next(
        client,
        rotation::connect,
        member -> {
          forward(client, (SocketChannel) member);
          forward((SocketChannel) member, client);
        },
        () -> reset(client));
  }

  private static void forward(SocketChannel source, SocketChannel target) {
    source.pipeline().addLast(new SocketForwarder(target));
    source.config().setAllowHalfClosure(true).setAutoRead(true);
  }

  private static void reset(SocketChannel socket) {
    if (socket.isOpen()) {
      socket.config().setSoLinger(0);
      var unused = socket.close();
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    var unused = target.writeAndFlush(bytes, target.voidPromise()); // a failure is an exception
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    target.config().setAutoRead(context.channel().isWritable());
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      var unused = flushTarget().addListener(flushed -> endOutput());
    }
  }

  private void endOutput() {
    var unused = target.isInputShutdown() ? target.close() : target.shutdownOutput();
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    var unused = flushTarget().addListener(ChannelFutureListener.CLOSE);
  }

  private ChannelFuture flushTarget() {
    return target.writeAndFlush(Unpooled.EMPTY_BUFFER);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    log.debug("a connection through the load balancer failed", cause);
    reset(target);
    var unused = context.close();
  }
}
