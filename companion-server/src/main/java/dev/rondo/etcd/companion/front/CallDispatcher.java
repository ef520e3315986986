package dev.rondo.etcd.companion.front;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.codec.http2.DefaultHttp2WindowUpdateFrame;
import io.netty.handler.codec.http2.Http2FrameCodec;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2StreamChannel;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends each call on one client's connection to the next member. It keeps a connection to each
 * member for as long as the client stays.
 */
final class CallDispatcher extends ChannelInitializer<Http2StreamChannel> {
  private static final Logger log = LoggerFactory.getLogger(CallDispatcher.class);

  /** As in gRPC. */
  private static final int STREAM_WINDOW = 1024 * 1024;

  /** So large that the calls that wait for a paused member do not hold up the others. */
  private static final int CONNECTION_WINDOW = 1024 * STREAM_WINDOW;

  private final MemberRotation rotation;
  private final Map<InetSocketAddress, ChannelFuture> connections = new HashMap<>();

  private CallDispatcher(MemberRotation rotation) {
    this.rotation = rotation;
  }

  /** Serves a new connection. */
  static void serve(Channel client, MemberRotation rotation) {
    var dispatcher = new CallDispatcher(rotation);
    speakHttp2(client, Http2FrameCodecBuilder.forServer(), dispatcher);
    var unused = client.closeFuture().addListener(closed -> dispatcher.disconnect());
  }

  private static void speakHttp2(
      Channel socket, Http2FrameCodecBuilder codec, ChannelHandler inboundStreams) {
    var settings =
        Http2Settings.defaultSettings()
            .initialWindowSize(STREAM_WINDOW)
            .maxConcurrentStreams(Integer.MAX_VALUE); // as at a member
    codec
        .initialSettings(settings)
        .decoderEnforceMaxRstFramesPerWindow(0, 0); // clients may cancel any number of calls
    socket
        .pipeline()
        .addLast(codec.build(), new Http2MultiplexHandler(inboundStreams), new FailureCloser());
    var unused = socket.writeAndFlush(new DefaultHttp2WindowUpdateFrame(CONNECTION_WINDOW));
    socket.config().setAutoRead(true);
  }

  /** The stream keeps its frames until it has a member. Its headers arrive before the task runs. */
  @Override
  protected void initChannel(Http2StreamChannel call) {
    call.config().setAutoRead(false);
    var forwarder = new CallForwarder(call);
    call.eventLoop()
        .execute(
            () -> rotation.next(call.parent(), this::connection, forwarder::start, forwarder::end));
  }

  private ChannelFuture connection(InetSocketAddress member) {
    var existing = connections.get(member);
    if (existing != null && takesCalls(existing)) {
      return existing;
    }
    var connecting = rotation.connect(member);
    connections.put(member, connecting);
    return connecting.addListener(
        done -> {
          if (done.isSuccess()) {
            var noStreams = new ChannelInboundHandlerAdapter(); // members open none
            speakHttp2(connecting.channel(), Http2FrameCodecBuilder.forClient(), noStreams);
          }
        });
  }

  /** A member that stops sends GOAWAY, and later closes the connection itself. */
  private static boolean takesCalls(ChannelFuture connection) {
    var codec = connection.channel().pipeline().get(Http2FrameCodec.class);
    return connection.channel().isOpen() && (codec == null || !codec.connection().goAwayReceived());
  }

  private void disconnect() {
    for (var connection : connections.values()) {
      var unused = connection.channel().close();
    }
  }

  /** Closes a connection that has failed, which ends its calls. */
  private static final class FailureCloser extends ChannelInboundHandlerAdapter {
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      // The message may quote what the client has sent.
      log.debug("a connection to the load balancer failed: {}", cause.getClass().getName());
      var unused = context.close();
    }
  }
}
