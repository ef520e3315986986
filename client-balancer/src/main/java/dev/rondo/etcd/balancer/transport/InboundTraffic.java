package dev.rondo.etcd.balancer.transport;

import dev.rondo.etcd.balancer.health.Limits;
import dev.rondo.etcd.balancer.health.LivenessTracker;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.health.TickClock;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/**
 * Watches the incoming data on one connection, to find out whether the member is alive and whether
 * the network is busy. Data from a proxy does not count as a sign of life. Runs on the event loop.
 *
 * <p>gRPC reports only complete HTTP/2 frames of open streams, which is not enough on a slow
 * network. There, a single frame can take longer than a probe is allowed to, and the remainder of a
 * cancelled response can take seconds to arrive. This class is therefore also a Netty handler that
 * sees each socket read.
 */
final class InboundTraffic extends ChannelInboundHandlerAdapter {
  private final LivenessTracker liveness;
  private final TickClock clock;
  private final ArrivingMessage packets; // socket reads since the last complete message
  // Whether the last response came from etcd. If not, socket reads may be a proxy's error page.
  private boolean isFromMember;
  private int countedTick;
  private long bytesInTick;
  private volatile int burstTick = -1; // -1 before the first burst

  InboundTraffic(MemberHealth health) {
    this.liveness = health.liveness();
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
      liveness.dataReceived();
    }
    context.fireChannelRead(data);
  }

  /** Counts the bytes in one part of a call's response, in order to detect bursts. */
  void countResponse(long bytes) {
    int now = clock.now();
    bytesInTick = now == countedTick ? bytesInTick + bytes : bytes;
    countedTick = now;
    if (bytesInTick >= Limits.BURST_BYTES && burstTick != now) {
      burstTick = now;
    }
  }

  /**
   * Returns whether a burst of responses ({@link Limits#BURST_BYTES} in one tick) has arrived in
   * this tick or the previous one. Called on any thread.
   */
  boolean hasBurst() {
    int tick = burstTick;
    return tick >= 0 && clock.since(tick) <= Limits.TICK;
  }

  void responseArrived() {
    isFromMember = true;
    packets.end();
    liveness.dataReceived();
  }

  /**
   * Records the end of a stream, and returns whether etcd itself ended it, as opposed to a proxy,
   * the network or the client.
   */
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
