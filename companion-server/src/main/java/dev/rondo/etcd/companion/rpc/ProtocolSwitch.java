package dev.rondo.etcd.companion.rpc;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.rondo.etcd.companion.http.HttpApi;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.PendingWriteQueue;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import java.nio.channels.ClosedChannelException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells HTTP/2 from HTTP/1 by the first bytes of a connection, and closes connections that speak
 * neither, as etcd does. Until then it holds back the settings that gRPC sends first.
 */
final class ProtocolSwitch extends ChannelDuplexHandler {
  private static final Logger log = LoggerFactory.getLogger(ProtocolSwitch.class);

  /** The HTTP/2 connection preface: RFC 9113, section 3.4. */
  private static final ByteBuf PREFACE =
      Unpooled.unreleasableBuffer(
          Unpooled.copiedBuffer("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", US_ASCII).asReadOnly());

  private final HttpApi http;
  private ByteBuf heard = Unpooled.EMPTY_BUFFER;

  @SuppressWarnings("NullAway.Init") // set by handlerAdded, which is called first
  private PendingWriteQueue unsaid;

  ProtocolSwitch(HttpApi http) {
    this.http = http;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    unsaid = new PendingWriteQueue(context);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    heard = Unpooled.wrappedBuffer(heard, (ByteBuf) bytes);
    int known = Math.min(heard.readableBytes(), PREFACE.readableBytes());
    if (ByteBufUtil.equals(heard, heard.readerIndex(), PREFACE, 0, known)) {
      if (known == PREFACE.readableBytes()) {
        beginHttp2(context);
      }
    } else if (startsMethod(heard.getByte(heard.readerIndex()))) {
      beginHttp1(context);
    } else {
      var unused = context.close();
    }
  }

  private static boolean startsMethod(byte first) {
    return first >= 'A' && first <= 'Z';
  }

  private void beginHttp2(ChannelHandlerContext context) {
    http.serveHttp2(context.pipeline().get(Http2ConnectionHandler.class));
    var unused = unsaid.removeAndWriteAll(); // the promises notify the callers
    context.flush();
    leave(context);
  }

  private void beginHttp1(ChannelHandlerContext context) {
    context.fireChannelInactive(); // makes gRPC's handler cancel its timers
    context.pipeline().remove(Http2ConnectionHandler.class);
    while (!unsaid.isEmpty()) {
      var unused = unsaid.remove(); // if the write failed, gRPC would close the connection
    }
    http.serveHttp1(context.pipeline());
    leave(context);
  }

  private void leave(ChannelHandlerContext context) {
    var first = heard;
    heard = Unpooled.EMPTY_BUFFER;
    context.pipeline().remove(this);
    context.fireChannelRead(first);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    log.debug("a connection failed before its first request: {}", cause.getClass().getName());
    var unused = context.close();
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    unsaid.add(message, promise);
  }

  @Override
  public void flush(ChannelHandlerContext context) {
    // beginHttp2() flushes when the preface has arrived.
  }

  /** Also called when the connection is closed. */
  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    heard.release();
    unsaid.removeAndFailAll(new ClosedChannelException());
  }
}
