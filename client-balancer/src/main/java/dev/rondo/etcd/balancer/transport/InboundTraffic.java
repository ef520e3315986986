package dev.rondo.etcd.balancer.transport;

import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.health.SignsOfLife;
import dev.rondo.etcd.balancer.health.TickClock;
import dev.rondo.etcd.balancer.limits.Limits;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/**
 * Tells which of the data on one connection is a sign of its member's life, and whether the line is
 * busy. Runs on the event loop.
 *
 * <p>gRPC shows only whole frames of open streams. On a slow line, one frame takes longer than a
 * probe may, and the rest of a cancelled response takes seconds. So this also looks at the socket.
 */
final class InboundTraffic extends ChannelInboundHandlerAdapter {
  private final SignsOfLife signs;
  private final TickClock clock;
  private final ArrivingMessage packets; // since the last whole message of any stream
  private boolean isFromMember; // the last response; or else packets may be a proxy's error page
  private int countedTick;
  private long bytesInTick;
  private volatile int burstTick = -1; // -1 before the first burst

  InboundTraffic(MemberHealth health) {
    this.signs = health.signs();
    this.clock = health.clock();
    this.packets = new ArrivingMessage(clock);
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

  /** Counts a part of the response to a call. */
  void countResponse(long bytes) {
    int now = clock.now();
    bytesInTick = now == countedTick ? bytesInTick + bytes : bytes;
    countedTick = now;
    if (bytesInTick >= Limits.BURST_BYTES && burstTick != now) {
      burstTick = now;
    }
  }

  /** Returns whether a burst of responses has arrived since the last tick. Called on any thread. */
  boolean hasBurst() {
    int tick = burstTick;
    return tick >= 0 && clock.since(tick) <= Limits.TICK;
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
