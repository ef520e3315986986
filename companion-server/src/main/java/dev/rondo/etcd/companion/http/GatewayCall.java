package dev.rondo.etcd.companion.http;

import com.google.protobuf.Message;
import dev.rondo.etcd.companion.http.MemoryBudget.MemoryAccount;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A request to the JSON gateway, which looks like a gRPC call to its service.
 *
 * <p>The service may call from any thread. Its listener is called on the event loop, to which all
 * plain fields are confined.
 */
final class GatewayCall<RequestT, ResponseT> extends ServerCall<RequestT, ResponseT> {
  private static final int MAX_UNSENT_BYTES = 64 * 1024;

  private final MethodDescriptor<Message, Message> rpc; // as generated
  private final MethodDescriptor<RequestT, ResponseT> served; // with the server's marshallers
  private final IncomingRequest request;
  private final GatewayResponse response;
  private final MemoryAccount memory;
  private final Executor loop;
  private final AtomicLong unsentBytes = new AtomicLong();
  private volatile boolean cancelled;
  private Listener<RequestT> listener = new Listener<>() {};
  private @Nullable JsonRequests requests; // only while the body is read: its buffers take 11 KB
  private boolean halfClosed;
  private boolean ended;

  private GatewayCall(
      MethodDescriptor<Message, Message> rpc,
      MethodDescriptor<RequestT, ResponseT> served,
      IncomingRequest request,
      ResponseWriter writer) {
    this.rpc = rpc;
    this.served = served;
    this.memory = request.memory();
    this.request = request;
    this.response = new GatewayResponse(writer, rpc.getType().serverSendsOneMessage());
    this.loop = writer.loop();
  }

  /** Calls {@code method}, which implements {@code rpc}. Must be called on the event loop. */
  static <RequestT, ResponseT> void start(
      MethodDescriptor<Message, Message> rpc,
      ServerMethodDefinition<RequestT, ResponseT> method,
      IncomingRequest request,
      ResponseWriter writer) {
    var call = new GatewayCall<>(rpc, method.getMethodDescriptor(), request, writer);
    writer.onClose(call::cancel);
    call.listener = method.getServerCallHandler().startCall(call, GatewayMetadata.of(request));
    call.listener.onReady();
  }

  @Override
  public void request(int count) {
    onLoop(() -> deliver(count));
  }

  private void deliver(int count) {
    try {
      for (int i = 0; i < count && !halfClosed; i++) {
        if (requests == null) {
          requests = new JsonRequests(rpc, request);
        }
        var next = requests.next();
        if (next.isPresent()) {
          listener.onMessage(served.parseRequest(rpc.streamRequest(next.get())));
        } else {
          halfClosed = true;
          requests = null;
          listener.onHalfClose();
        }
      }
    } catch (StatusException malformed) {
      requests = null;
      fail(malformed.getStatus());
    }
  }

  private void fail(Status status) {
    cancel();
    response.end(status);
  }

  /** Does nothing: the HTTP status depends on what follows. */
  @Override
  public void sendHeaders(Metadata headers) {}

  @Override
  public void sendMessage(ResponseT message) {
    var parsed = rpc.parseResponse(served.streamResponse(message));
    long footprint = ResponseFootprint.of(parsed);
    if (memory.takeForResponse(footprint)) {
      unsentBytes.addAndGet(footprint);
      onLoop(() -> response.add(parsed, () -> sent(footprint)));
    } else {
      boolean isUnary = rpc.getType().serverSendsOneMessage();
      onLoop(
          () ->
              fail(isUnary ? MemoryBudget.NO_ROOM_FOR_RESPONSE : MemoryBudget.NO_ROOM_FOR_STREAM));
    }
  }

  private void sent(long footprint) {
    memory.releaseResponse(footprint);
    unsentBytes.addAndGet(-footprint);
    if (!ended && isReady()) {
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
          response.end(status);
          listener.onComplete();
        });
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

  /** Queues a task, which is dropped if the call has ended by then. */
  private void onLoop(Runnable task) {
    if (!cancelled) { // the loop of a cancelled call may be shut down
      loop.execute(() -> runUnlessEnded(task));
    }
  }

  private void runUnlessEnded(Runnable task) {
    if (!ended) {
      task.run();
    }
  }
}
