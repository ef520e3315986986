package dev.rondo.etcd.balancer;

import com.google.protobuf.MessageLite;
import dev.rondo.etcd.testing.ServerLoops;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import dev.rondo.etcd.wire.PutResponse;
import dev.rondo.etcd.wire.StatusResponse;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.DefaultHttp2ResetFrame;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameCodec;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.util.ReferenceCountUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * An HTTP/2 server that refuses the first streams without processing them, like a server that is
 * overloaded or shutting down. It always answers status requests. Every other request that it does
 * not refuse gets a put response.
 */
final class RefusingServer implements AutoCloseable {
  /** How the server refuses a stream. */
  enum Refusal {
    /** Resets the stream with {@code REFUSED_STREAM}, which means the request was not processed. */
    RESET(Http2Error.REFUSED_STREAM),
    /** Resets the stream with {@code CANCEL}, which means the request may have been processed. */
    CANCEL(Http2Error.CANCEL),
    /** Closes the connection with a {@code GOAWAY} that says that the stream was not processed. */
    GO_AWAY(Http2Error.NO_ERROR),
    /**
     * Like {@link #GO_AWAY}, but with an error code. In this case, gRPC does not guarantee that the
     * request was not processed.
     */
    GO_AWAY_WITH_ERROR(Http2Error.INTERNAL_ERROR);

    private final Http2Error code;

    Refusal(Http2Error code) {
      this.code = code;
    }
  }

  private final EventLoopGroup loops = ServerLoops.of(1);
  private final AtomicInteger requests = new AtomicInteger();
  private final Refusal refusal;
  private final int refusals;
  private final Channel listener;

  /** Starts a server that refuses the first {@code refusals} requests. */
  RefusingServer(Refusal refusal, int refusals) {
    this.refusal = refusal;
    this.refusals = refusals;
    listener =
        new ServerBootstrap()
            .group(loops)
            .channel(NioServerSocketChannel.class)
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel connection) {
                    Http2FrameCodec codec = Http2FrameCodecBuilder.forServer().build();
                    connection
                        .pipeline()
                        .addLast(codec, new Http2MultiplexHandler(new StreamHandler(codec)));
                  }
                })
            .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .syncUninterruptibly()
            .channel();
  }

  String endpoint() {
    return "http://127.0.0.1:" + ((InetSocketAddress) listener.localAddress()).getPort();
  }

  /** Returns the number of requests, except for status requests. */
  int requests() {
    return requests.get();
  }

  @Override
  public void close() {
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }

  @Sharable
  @SuppressWarnings("FutureReturnValueIgnored") // if a write fails, the client notices
  private final class StreamHandler extends ChannelInboundHandlerAdapter {
    private final Http2FrameCodec codec;

    StreamHandler(Http2FrameCodec codec) {
      this.codec = codec;
    }

    @Override
    public void channelRead(ChannelHandlerContext stream, Object frame) {
      if (frame instanceof Http2HeadersFrame headers) {
        if (headers
            .headers()
            .path()
            .toString()
            .endsWith(MaintenanceGrpc.getStatusMethod().getFullMethodName())) {
          respond(stream, StatusResponse.getDefaultInstance());
        } else if (requests.incrementAndGet() > refusals) {
          respond(stream, PutResponse.getDefaultInstance());
        } else {
          refuse(stream);
        }
      }
      ReferenceCountUtil.release(frame);
    }

    private void refuse(ChannelHandlerContext stream) {
      int id = ((Http2StreamChannel) stream.channel()).stream().id();
      ChannelHandlerContext connection = stream.channel().parent().pipeline().context(codec);
      switch (refusal) {
        case RESET, CANCEL -> stream.writeAndFlush(new DefaultHttp2ResetFrame(refusal.code));
        case GO_AWAY, GO_AWAY_WITH_ERROR -> {
          codec.goAway(
              connection,
              id - 2,
              refusal.code.code(),
              Unpooled.EMPTY_BUFFER,
              connection.newPromise());
          connection.flush();
        }
      }
    }

    private static void respond(ChannelHandlerContext stream, MessageLite message) {
      byte[] bytes = message.toByteArray();
      ByteBuf body = Unpooled.buffer().writeByte(0).writeInt(bytes.length).writeBytes(bytes);
      stream.write(
          new DefaultHttp2HeadersFrame(
              new DefaultHttp2Headers().status("200").add("content-type", "application/grpc")));
      stream.write(new DefaultHttp2DataFrame(body));
      stream.writeAndFlush(
          new DefaultHttp2HeadersFrame(new DefaultHttp2Headers().add("grpc-status", "0"), true));
    }
  }
}
