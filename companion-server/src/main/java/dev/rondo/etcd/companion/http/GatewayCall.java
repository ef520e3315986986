package dev.rondo.etcd.companion.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusException;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.AsciiString;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A request to the JSON gateway, which looks like a gRPC call to its service.
 *
 * <p>The service may call from any thread. Its listener is called on the event loop, to which all
 * plain fields are confined.
 */
final class GatewayCall<RequestT, ResponseT> extends ServerCall<RequestT, ResponseT> {
  private static final int MAX_UNSENT_BYTES = 64 * 1024;
  private static final ByteString RESULT_START = ByteString.copyFromUtf8("{\"result\":");
  private static final ByteString RESULT_END = ByteString.copyFromUtf8("}\n");

  /** The HTTP headers that the member reads, with their names in gRPC. */
  private static final Map<AsciiString, String> METADATA =
      Map.of(
          HttpHeaderNames.AUTHORIZATION,
          "token",
          HttpHeaderNames.USER_AGENT,
          "user-agent",
          AsciiString.of("grpc-metadata-hasleader"),
          "hasleader");

  private final MethodDescriptor<Message, Message> rpc; // as generated
  private final MethodDescriptor<RequestT, ResponseT> served; // with the server's marshallers
  private final JsonRequests requests;
  private final ResponseWriter writer;
  private final AtomicLong unsentBytes = new AtomicLong();
  private volatile boolean cancelled;
  private Listener<RequestT> listener = new Listener<>() {};
  private ByteString unaryResponse = ByteString.EMPTY;
  private boolean halfClosed;
  private boolean streaming;
  private boolean ended;

  private GatewayCall(
      MethodDescriptor<Message, Message> rpc,
      MethodDescriptor<RequestT, ResponseT> served,
      ByteString body,
      ResponseWriter writer) {
    this.rpc = rpc;
    this.served = served;
    this.requests = new JsonRequests(rpc, body);
    this.writer = writer;
  }

  /** Calls {@code method}, which implements {@code rpc}. Must be called on the event loop. */
  static <RequestT, ResponseT> void start(
      MethodDescriptor<Message, Message> rpc,
      ServerMethodDefinition<RequestT, ResponseT> method,
      IncomingRequest request,
      ResponseWriter writer) {
    var call = new GatewayCall<>(rpc, method.getMethodDescriptor(), request.body(), writer);
    writer.onClose(call::cancel);
    call.listener = method.getServerCallHandler().startCall(call, metadata(request));
    call.listener.onReady();
  }

  private static Metadata metadata(IncomingRequest request) {
    var metadata = new Metadata();
    METADATA.forEach(
        (header, name) -> {
          var key = Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
          request.header(header).ifPresent(value -> metadata.put(key, value));
        });
    return metadata;
  }

  @Override
  public void request(int count) {
    onLoop(() -> deliver(count));
  }

  private void deliver(int count) {
    try {
      for (int i = 0; i < count && !halfClosed; i++) {
        var next = requests.next();
        if (next.isPresent()) {
          listener.onMessage(served.parseRequest(rpc.streamRequest(next.get())));
        } else {
          halfClosed = true;
          listener.onHalfClose();
        }
      }
    } catch (StatusException malformed) {
      cancel();
      respond(malformed.getStatus());
    }
  }

  /** Does nothing: the HTTP status depends on what follows. */
  @Override
  public void sendHeaders(Metadata headers) {}

  @Override
  public void sendMessage(ResponseT message) {
    var json = JsonResponses.print(rpc.parseResponse(served.streamResponse(message)));
    if (isUnary()) {
      onLoop(() -> unaryResponse = json);
    } else {
      var line = RESULT_START.concat(json).concat(RESULT_END);
      unsentBytes.addAndGet(line.size());
      onLoop(() -> writeLine(line));
    }
  }

  private void writeLine(ByteString line) {
    beginStream(HttpResponseStatus.OK);
    int bytes = line.size();
    writer.write(line).addListener(written -> onLoop(() -> sent(bytes)));
  }

  private void beginStream(HttpResponseStatus status) {
    if (!streaming) {
      streaming = true;
      writer.begin(status, HttpReply.JSON);
    }
  }

  private void sent(int bytes) {
    unsentBytes.addAndGet(-bytes);
    if (isReady()) {
      listener.onReady();
    }
  }

  @Override
  public boolean isReady() {
    return unsentBytes.get() < MAX_UNSENT_BYTES;
  }

  @Override
  public void close(Status status, Metadata trailers) {
    onLoop(
        () -> {
          ended = true;
          respond(status);
          listener.onComplete();
        });
  }

  private void respond(Status status) {
    if (!isUnary()) {
      beginStream(GatewayErrors.httpStatus(status));
      writer.end(status.isOk() ? ByteString.EMPTY : GatewayErrors.streamLine(status));
    } else if (status.isOk()) {
      writer.send(new HttpReply(HttpResponseStatus.OK, HttpReply.JSON, unaryResponse));
    } else {
      writer.send(GatewayErrors.reply(status));
    }
  }

  private void cancel() {
    if (!ended) {
      ended = true;
      cancelled = true;
      listener.onCancel();
    }
  }

  @Override
  public boolean isCancelled() {
    return cancelled;
  }

  @Override
  public MethodDescriptor<RequestT, ResponseT> getMethodDescriptor() {
    return served;
  }

  private boolean isUnary() {
    return rpc.getType().serverSendsOneMessage();
  }

  /** Queues a task, which is dropped if the call has ended by then. */
  private void onLoop(Runnable task) {
    if (!cancelled) { // the loop of a cancelled call may be shut down
      writer.loop().execute(() -> runUnlessEnded(task));
    }
  }

  private void runUnlessEnded(Runnable task) {
    if (!ended) {
      task.run();
    }
  }
}
