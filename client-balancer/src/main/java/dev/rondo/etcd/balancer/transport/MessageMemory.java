package dev.rondo.etcd.balancer.transport;

import dev.rondo.etcd.balancer.libraries.NettyFlightRecorder;
import io.grpc.CallOptions;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.util.internal.PlatformDependent;

/**
 * Decides where messages wait while they are sent and received. gRPC keeps each whole message in
 * direct memory, and all calls of a connection fail when that runs out. So they wait on the heap if
 * the JVM has little direct memory, as with a buildpack.
 */
public final class MessageMemory {
  private static final long LITTLE = 64 << 20;
  private static final long HEAP = Runtime.getRuntime().maxMemory();
  private static final long DIRECT = maxDirectMemory();
  private static final boolean IS_ON_HEAP = DIRECT <= LITTLE && DIRECT < HEAP;

  private MessageMemory() {}

  private static long maxDirectMemory() {
    try {
      // Must come before the next line, which is the client's first use of Netty.
      NettyFlightRecorder.disableIfUndeployable();
      return PlatformDependent.maxDirectMemory();
    } catch (LinkageError e) { // Netty keeps this class for itself
      return HEAP; // the JVM's default
    }
  }

  /**
   * Returns the size of the largest response that fits: its bytes, and what is parsed from them.
   */
  public static int maxResponseBytes() {
    long memory = IS_ON_HEAP ? HEAP : Math.min(HEAP, DIRECT);
    return (int) Math.min(Integer.MAX_VALUE, memory / 2);
  }

  /** Replaces the channel's limit of responses for one call. */
  public static CallOptions limitResponses(CallOptions options, int bytes) {
    return options.withMaxInboundMessageSize(bytes);
  }

  /** Chooses the memory for the requests of a channel. */
  public static void configure(NettyChannelBuilder builder) {
    if (IS_ON_HEAP) {
      OnHeap.keepRequests(builder);
    }
  }

  /** Chooses the memory for the responses of one connection. */
  static void configure(GrpcHttp2ConnectionHandler connection) {
    if (IS_ON_HEAP) {
      OnHeap.keepResponses(connection);
    }
  }

  /** A class of its own, so that a builder can be made before anybody has checked the libraries. */
  private static final class OnHeap {
    static void keepRequests(NettyChannelBuilder builder) {
      builder.withOption(
          ChannelOption.ALLOCATOR, new UnpooledByteBufAllocator(/* preferDirect= */ false));
    }

    /** Sockets and TLS read into direct memory, whatever the allocator prefers. */
    static void keepResponses(GrpcHttp2ConnectionHandler connection) {
      connection.setCumulator((allocator, rest, read) -> join(rest, read));
    }

    /** Appends what was read to the beginning of a frame, and releases both. */
    private static ByteBuf join(ByteBuf rest, ByteBuf read) {
      try {
        ByteBuf joined = Unpooled.buffer(rest.readableBytes() + read.readableBytes());
        joined.writeBytes(rest).writeBytes(read);
        rest.release();
        return joined;
      } finally {
        read.release();
      }
    }
  }
}
