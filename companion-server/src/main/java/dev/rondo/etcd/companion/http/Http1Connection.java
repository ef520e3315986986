package dev.rondo.etcd.companion.http;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.companion.text.UnitText;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves HTTP/1, one request at a time. The next request waits until the socket has taken the
 * previous response, so a client that does not read cannot fill the memory.
 *
 * <p>All state is confined to the event loop.
 */
final class Http1Connection extends ChannelDuplexHandler implements ResponseWriter {
  private static final Logger log = LoggerFactory.getLogger(Http1Connection.class);
  private static final int MAX_HEAD_BYTES = 16 * 1024;
  private static final int CHUNK_BYTES = 64 * 1024;

  private enum Http1Phase {
    READING,
    RESPONDING,
    /** Input is dropped until the connection ends. */
    DISCARDING
  }

  private final RequestHandler handler;
  private final Queue<HttpObject> unread = new ArrayDeque<>();
  private Http1Phase phase = Http1Phase.READING;
  private @Nullable IncomingRequest request; // from its head to the end of its response
  private boolean isHttp11 = true;
  private boolean keepAlive;
  private Runnable onClose = () -> {};

  @SuppressWarnings("NullAway.Init") // set by handlerAdded, which is called first
  private ChannelHandlerContext context;

  @SuppressWarnings("NullAway.Init") // likewise
  private RequestTimeout timeout;

  private Http1Connection(RequestHandler handler) {
    this.handler = handler;
  }

  static void install(ChannelPipeline pipeline, RequestHandler handler) {
    pipeline.addLast(
        new HttpServerCodec(MAX_HEAD_BYTES, MAX_HEAD_BYTES, CHUNK_BYTES),
        new Http1Connection(handler));
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    this.context = context;
    timeout = new RequestTimeout(context.channel());
    timeout.start(() -> refuse(RequestTimeout.LATE_HEAD));
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object part) {
    unread.add((HttpObject) part);
    readQueued();
  }

  private void readQueued() {
    while (phase != Http1Phase.RESPONDING && !unread.isEmpty()) {
      var part = unread.remove();
      try {
        if (phase == Http1Phase.READING) {
          readPart(part);
        }
      } finally {
        ReferenceCountUtil.release(part);
      }
    }
    // Reading continues during a response, to notice that the client of a watch has left.
    context.channel().config().setAutoRead(unread.isEmpty());
  }

  private void readPart(HttpObject part) {
    if (part.decoderResult().isFailure()) {
      refuse(malformed(part.decoderResult().cause()));
    } else if (part instanceof HttpRequest head) {
      readHead(head);
    } else {
      readBody(requireNonNull(request), (HttpContent) part);
    }
  }

  private void readHead(HttpRequest head) {
    timeout.start(() -> refuse(RequestTimeout.LATE_BODY));
    isHttp11 = head.protocolVersion().equals(HttpVersion.HTTP_1_1);
    keepAlive = isHttp11 && HttpUtil.isKeepAlive(head);
    request =
        new IncomingRequest(
            head.method().name(), head.uri(), head.headers()::get, handler.limits());
    var tooLarge = request.checkLength(HttpUtil.getContentLength(head, 0L));
    if (tooLarge.isPresent()) {
      refuse(tooLarge.get());
    } else if (HttpUtil.is100ContinueExpected(head)) {
      var unused =
          context.writeAndFlush(
              new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
    }
  }

  private void readBody(IncomingRequest incoming, HttpContent part) {
    var refusal = incoming.append(part.content());
    if (refusal.isPresent()) {
      refuse(refusal.get());
    } else if (part instanceof LastHttpContent) {
      timeout.stop();
      phase = Http1Phase.RESPONDING;
      handler.serve(incoming, this);
    }
  }

  private static HttpReply malformed(Throwable cause) {
    var tooLong = " longer than " + UnitText.size(MAX_HEAD_BYTES);
    if (cause instanceof TooLongHttpLineException) {
      return HttpReply.text(
          HttpResponseStatus.REQUEST_URI_TOO_LONG, "the request line is" + tooLong);
    }
    if (cause instanceof TooLongHttpHeaderException) {
      return HttpReply.text(
          HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE, "the headers are" + tooLong);
    }
    return HttpReply.text(HttpResponseStatus.BAD_REQUEST, "the request is not valid HTTP");
  }

  /**
   * Answers a request that is not read to its end. Closing immediately would reset the connection
   * of a client that still sends, before it has read the answer.
   */
  private void refuse(HttpReply reply) {
    phase = Http1Phase.DISCARDING;
    releaseRequest();
    keepAlive = false;
    timeout.start(this::hangUp);
    send(reply);
  }

  private void releaseRequest() {
    if (request != null) {
      request.memory().close();
      request = null;
    }
  }

  @Override
  public Executor loop() {
    return context.executor();
  }

  @Override
  public void begin(HttpResponseStatus status, Map<String, String> headers) {
    var head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, status);
    headers.forEach(head.headers()::set);
    HttpUtil.setKeepAlive(head, keepAlive);
    HttpUtil.setTransferEncodingChunked(head, isHttp11 && !HttpUtil.isContentLengthSet(head));
    var unused = context.write(head); // if it fails, so does the body
  }

  @Override
  public ChannelFuture write(ByteString part) {
    return context.writeAndFlush(
        new DefaultHttpContent(Unpooled.wrappedBuffer(part.toByteArray())));
  }

  @Override
  public void end(ByteString part) {
    onClose = () -> {};
    context
        .writeAndFlush(new DefaultLastHttpContent(Unpooled.wrappedBuffer(part.toByteArray())))
        .addListener(written -> loop().execute(() -> responded(written.isSuccess())));
  }

  private void responded(boolean isWritten) {
    releaseRequest();
    if (phase == Http1Phase.DISCARDING) {
      var unused = ((DuplexChannel) context.channel()).shutdownOutput();
    } else if (isWritten && keepAlive) {
      phase = Http1Phase.READING;
      readQueued();
    } else {
      hangUp();
    }
  }

  @Override
  public void onClose(Runnable listener) {
    onClose = listener;
  }

  /** Called when the server stops gracefully: lets the current response end first. */
  @Override
  public void close(ChannelHandlerContext context, ChannelPromise promise) {
    context.channel().closeFuture().addListener(closed -> promise.trySuccess());
    keepAlive = false;
    if (phase != Http1Phase.RESPONDING) {
      hangUp();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    log.debug("an HTTP connection failed", cause);
    hangUp();
  }

  private void hangUp() {
    phase = Http1Phase.DISCARDING;
    var unused = context.close();
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    phase = Http1Phase.DISCARDING;
    readQueued();
    timeout.stop();
    releaseRequest();
    onClose.run();
  }
}
