package dev.rondo.etcd.balancer.transport;

import dev.rondo.etcd.balancer.internal.runtime.NettyFlightRecorder;
import io.grpc.CallOptions;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.util.internal.PlatformDependent;

/**
 * Chooses between direct memory and the heap for buffering requests and responses. gRPC normally
 * keeps each whole message in direct memory, and all calls on a connection fail when that memory
 * runs out. If the JVM has little direct memory, for example in a container image built with a
 * buildpack, the client therefore buffers messages on the heap.
 */
public final class MessageMemory {
  /**
   * The direct memory limit at or below which messages are buffered on the heap, provided that the
   * heap is larger.
   */
  private static final long LOW_DIRECT_MEMORY = 64 << 20;

  private static final long HEAP = Runtime.getRuntime().maxMemory();
  private static final long DIRECT = maxDirectMemory();
  private static final boolean IS_ON_HEAP = DIRECT <= LOW_DIRECT_MEMORY && DIRECT < HEAP;

  private MessageMemory() {}

  private static long maxDirectMemory() {
    try {
      // Must come before the next line, which is the client's first use of Netty.
      NettyFlightRecorder.disableIfUndeployable();
      return PlatformDependent.maxDirectMemory();
    } catch (LinkageError e) { // PlatformDependent is internal to Netty, and may change
      return HEAP; // the JVM's default limit for direct memory
    }
  }

  /**
   * Returns the size of the largest response that fits into memory. That is half of the memory
   * limit, because both the raw bytes and the parsed message must fit.
   */
  public static int maxResponseBytes() {
    long memory = IS_ON_HEAP ? HEAP : Math.min(HEAP, DIRECT);
    return (int) Math.min(Integer.MAX_VALUE, memory / 2);
  }

  /** Returns call options that override the channel's maximum response size for one call. */
  public static CallOptions limitResponses(CallOptions options, int bytes) {
    return options.withMaxInboundMessageSize(bytes);
  }

  /** Makes a channel buffer its requests on the heap if the JVM has little direct memory. */
  public static void configure(NettyChannelBuilder builder) {
    if (IS_ON_HEAP) {
      OnHeap.keepRequests(builder);
    }
  }

  /** Makes a connection buffer its responses on the heap if the JVM has little direct memory. */
  static void configure(GrpcHttp2ConnectionHandler connection) {
    if (IS_ON_HEAP) {
      OnHeap.keepResponses(connection);
    }
  }

  /**
   * The code that needs Netty's buffer classes. It is a separate class so that these classes load
   * only when they are needed, because a builder uses {@code MessageMemory} before the client has
   * checked the library versions.
   */
  private static final class OnHeap {
    static void keepRequests(NettyChannelBuilder builder) {
      builder.withOption(
          ChannelOption.ALLOCATOR, new UnpooledByteBufAllocator(/* preferDirect= */ false));
    }

    /**
     * Copies incoming data to the heap. Setting the allocator is not enough, because sockets and
     * TLS read into direct memory regardless of the allocator's preference.
     */
    static void keepResponses(GrpcHttp2ConnectionHandler connection) {
      connection.setCumulator((allocator, rest, read) -> join(rest, read));
    }

    /**
     * Returns a heap buffer with the start of an incomplete frame ({@code rest}), followed by the
     * newly read data. Releases both arguments.
     */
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
