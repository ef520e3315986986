package dev.rondo.etcd.balancer.transport;

import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.health.SignsOfLife;
import dev.rondo.etcd.balancer.limits.Limits;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/**
 * Tells which of the data on one connection is a sign of its member's life. Runs on the event loop.
 *
 * <p>gRPC shows only whole frames of open streams. On a slow line, one frame takes longer than a
 * probe may, and the rest of a cancelled response takes seconds. So this also looks at the socket.
 */
final class InboundTraffic extends ChannelInboundHandlerAdapter {
  private final SignsOfLife signs;
  private final ArrivingMessage packets; // since the last whole message of any stream
  private boolean isFromMember; // the last response; or else packets may be a proxy's error page

  InboundTraffic(MemberHealth health) {
    this.signs = health.signs();
    this.packets = new ArrivingMessage(health.clock());
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object data) {
    if (isFromMember && data instanceof ByteBuf read && read.isReadable(Limits.FULL_PACKET_BYTES)) {
      if (isReceivingFor(0)) {
        packets.addPart();
      } else {
        packets.begin();
      }
      signs.dataReceived();
    }
    context.fireChannelRead(data);
  }

  void responseArrived() {
    isFromMember = true;
    packets.end();
    signs.dataReceived();
  }

  /** Records the end of a stream, and returns whether the member itself has ended it. */
  boolean streamClosed(Status status, boolean hasTrailers) {
    boolean isResponse = hasTrailers && FailureReason.isSignOfLife(status);
    if (isResponse) {
      responseArrived();
    } else if (FailureReason.isProxyError(status)) {
      isFromMember = false;
      packets.end();
    }
    return isResponse;
  }

  /** See {@link ArrivingMessage#hasLasted}. Called on any thread. */
  boolean isReceivingFor(long time) {
    return packets.hasLasted(time);
  }
}
