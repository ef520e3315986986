package dev.rondo.etcd.companion.front;

import io.grpc.Status;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.DefaultHttp2ResetFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2ResetFrame;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.netty.handler.codec.http2.Http2StreamFrame;
import io.netty.util.ReferenceCountUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the frames of one call between the client's stream and a stream to a member, as fast as
 * the other side takes them. It never sends a call twice.
 */
final class CallForwarder {
  private static final Logger log = LoggerFactory.getLogger(CallForwarder.class);

  private final Channel call;
  private final FrameCopier responses;

  CallForwarder(Channel call) {
    this.call = call;
    this.responses = new FrameCopier(call);
  }

  /** Sends the call over this connection to a member. */
  void start(Channel connection) {
    var opening = new Http2StreamChannelBootstrap(connection).handler(responses).open();
    var unused =
        opening.addListener(
            done -> {
              if (done.isSuccess()) {
                join(opening.getNow());
              } else {
                end();
              }
            });
  }

  private void join(Channel member) {
    var unusedEnd = member.closeFuture().addListener(closed -> end());
    var unusedCancel = call.closeFuture().addListener(closed -> cancel(member));
    if (call.isActive()) {
      call.pipeline().addLast(new FrameCopier(member));
      call.config().setAutoRead(true);
    }
  }

  /** Closing a stream resets it, unless it has ended. */
  private static void cancel(Channel member) {
    var unused = member.close();
  }

  /** Ends the call, because it has no stream to a member, or no longer. */
  void end() {
    if (call.isActive()) {
      var last = responses.endOfStream;
      var unused =
          (last == null ? call.writeAndFlush(failure()) : last)
              .addListener(ChannelFutureListener.CLOSE);
    }
  }

  private Http2StreamFrame failure() {
    if (responses.reset != null) {
      return new DefaultHttp2ResetFrame(responses.reset.errorCode());
    }
    var trailers = new DefaultHttp2Headers();
    if (!responses.hasHeaders) {
      trailers.status("200").set("content-type", "application/grpc");
    }
    trailers
        .setInt("grpc-status", Status.Code.UNAVAILABLE.value())
        .set(
            "grpc-message",
            "the load balancer has no connection to a member for this call; the "
                + "member may be down");
    return new DefaultHttp2HeadersFrame(trailers, true);
  }

  /** Copies one direction of the call. A frame belongs to its stream, so it is wrapped anew. */
  private static final class FrameCopier extends ChannelInboundHandlerAdapter {
    private final Channel target;
    private boolean hasHeaders;
    private @Nullable ChannelFuture endOfStream; // the write of the last frame
    private @Nullable Http2ResetFrame reset;

    FrameCopier(Channel target) {
      this.target = target;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object frame) {
      if (frame instanceof Http2HeadersFrame headers) {
        hasHeaders = true;
        boolean isLast = headers.isEndStream();
        write(new DefaultHttp2HeadersFrame(headers.headers(), isLast), isLast);
      } else if (frame instanceof Http2DataFrame data) {
        write(new DefaultHttp2DataFrame(data.content(), data.isEndStream()), data.isEndStream());
      } else {
        ReferenceCountUtil.release(frame);
      }
    }

    private void write(Http2StreamFrame frame, boolean isLast) {
      var written = target.writeAndFlush(frame).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
      if (isLast) {
        endOfStream = written;
      }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
      target.config().setAutoRead(context.channel().isWritable());
    }

    /**
     * A reset overtakes the frames that wait to be read. Netty closes the stream after these, so
     * they are read now.
     */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof Http2ResetFrame frame) {
        reset = frame;
        context.channel().config().setAutoRead(true);
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      log.debug("a call through the load balancer failed: {}", cause.getClass().getName());
      var unused = context.close();
    }
  }
}
