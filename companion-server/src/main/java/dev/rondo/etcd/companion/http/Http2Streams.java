package dev.rondo.etcd.companion.http;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.companion.http.MemoryBudget.MemoryAccount;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Serves the streams of an HTTP/2 connection that are not gRPC calls, and passes all other frames
 * to gRPC. Settings, flow control and shutdown remain gRPC's job.
 *
 * <p>All state is confined to the event loop.
 */
final class Http2Streams extends Http2FrameListenerDecorator {
  private static final String GRPC = "application/grpc";

  /** What a stream holds beside its headers and its body. A connection may have any number. */
  private static final int STREAM_BYTES = 2 * 1024;

  private static final int HEADER_BYTES = 128;

  private final Http2ConnectionHandler grpc;
  private final HttpApi api;
  private final Map<Integer, Http2Exchange> exchanges = new HashMap<>();

  private Http2Streams(Http2ConnectionHandler grpc, HttpApi api) {
    super(grpc.decoder().frameListener());
    this.grpc = grpc;
    this.api = api;
  }

  static void install(Http2ConnectionHandler grpc, HttpApi api) {
    var streams = new Http2Streams(grpc, api);
    grpc.decoder().frameListener(streams);
    grpc.connection()
        .addListener(
            new Http2ConnectionAdapter() {
              @Override
              public void onStreamClosed(Http2Stream stream) {
                var exchange = streams.exchanges.remove(stream.id());
                if (exchange != null) {
                  exchange.closed();
                }
              }
            });
  }

  @Override
  public void onHeadersRead(
      ChannelHandlerContext context,
      int id,
      Http2Headers headers,
      int dependency,
      short weight,
      boolean exclusive,
      int padding,
      boolean isLast)
      throws Http2Exception {
    if (isPlainHttp(headers) && !exchanges.containsKey(id)) {
      var opened = new Http2Exchange(context, id, headers);
      exchanges.put(id, opened);
      if (!opened.admit(headers)) {
        return;
      }
    }
    var exchange = exchanges.get(id);
    if (exchange == null) {
      super.onHeadersRead(context, id, headers, dependency, weight, exclusive, padding, isLast);
    } else {
      exchange.read(Unpooled.EMPTY_BUFFER, isLast);
    }
  }

  private static boolean isPlainHttp(Http2Headers headers) {
    var type = headers.get(HttpHeaderNames.CONTENT_TYPE);
    return headers.method() != null
        && headers.path() != null
        && !AsciiString.regionMatches(type, true, 0, GRPC, 0, GRPC.length());
  }

  @Override
  public int onDataRead(
      ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean isLast)
      throws Http2Exception {
    var exchange = exchanges.get(id);
    if (exchange == null) {
      return super.onDataRead(context, id, data, padding, isLast);
    }
    exchange.read(data, isLast);
    return data.readableBytes() + padding;
  }

  /** The request and the response of one stream. */
  private final class Http2Exchange implements ResponseWriter {
    private final ChannelHandlerContext context;
    private final int id;
    private final boolean wantsBody;
    private final RequestTimeout timeout;
    private final MemoryAccount streamMemory = MemoryBudget.OF_JVM.open();
    private final MemoryAccount requestMemory;
    private @Nullable IncomingRequest request; // null once it is served or refused
    private Runnable onClose = () -> {};

    Http2Exchange(ChannelHandlerContext context, int id, Http2Headers headers) {
      var method = headers.method().toString();
      this.context = context;
      this.id = id;
      this.wantsBody = !method.equals("HEAD");
      this.timeout = new RequestTimeout(context.channel());
      this.request =
          new IncomingRequest(method, headers.path().toString(), headers::get, api.limits());
      this.requestMemory = request.memory();
    }

    /**
     * Resets the stream if there is no room for it: even a refusal would have to wait for the
     * client.
     */
    boolean admit(Http2Headers headers) {
      long bytes = STREAM_BYTES;
      for (var header : headers) {
        bytes += HEADER_BYTES + header.getKey().length() + header.getValue().length();
      }
      if (!streamMemory.takeForRequest(bytes)) {
        request = null;
        reset(Http2Error.REFUSED_STREAM);
        return false;
      }
      timeout.start(() -> refuse(RequestTimeout.LATE_BODY));
      return true;
    }

    void read(ByteBuf part, boolean isLast) {
      var incoming = request;
      if (incoming == null) {
        return;
      }
      var refusal = incoming.append(part);
      if (refusal.isPresent()) {
        refuse(refusal.get());
      } else if (isLast) {
        request = null;
        timeout.stop();
        api.serve(incoming, this);
      }
    }

    /** Some clients drop the answer if the stream is reset while they send, so the reset waits. */
    private void refuse(HttpReply reply) {
      request = null;
      requestMemory.close();
      timeout.start(() -> reset(Http2Error.NO_ERROR));
      send(reply);
    }

    private void reset(Http2Error error) {
      var unused = grpc.resetStream(context, id, error.code(), context.newPromise());
      context.channel().flush();
    }

    void closed() {
      timeout.stop();
      streamMemory.close();
      requestMemory.close();
      onClose.run();
    }

    @Override
    public Executor loop() {
      return context.executor();
    }

    @Override
    public void begin(HttpResponseStatus status, Map<String, String> headers) {
      // Headers for a closed stream would fail the whole connection; data only fails its future.
      if (exchanges.containsKey(id)) {
        var head = new DefaultHttp2Headers().status(status.codeAsText());
        headers.forEach(head::set);
        var unused = grpc.encoder().writeHeaders(context, id, head, 0, false, context.newPromise());
      }
    }

    @Override
    public ChannelFuture write(ByteString part) {
      return writeData(part, false);
    }

    @Override
    public void end(ByteString part) {
      var unused = writeData(part, true); // a failure resets the stream
    }

    private ChannelFuture writeData(ByteString part, boolean isLast) {
      var data = wantsBody ? Unpooled.wrappedBuffer(part.toByteArray()) : Unpooled.EMPTY_BUFFER;
      var written = grpc.encoder().writeData(context, id, data, 0, isLast, context.newPromise());
      context.channel().flush();
      return written;
    }

    @Override
    public void onClose(Runnable listener) {
      onClose = listener;
    }
  }
}
