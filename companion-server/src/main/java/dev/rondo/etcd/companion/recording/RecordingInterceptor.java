package dev.rondo.etcd.companion.recording;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.wire.MemberListRequest;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.StatusRequest;
import dev.rondo.etcd.wire.TxnRequest;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Records the calls of one member, from one start to the next stop. To see the calls that wait for
 * a paused member, its server must read them, so this class also keeps them from the services.
 */
public final class RecordingInterceptor implements ServerInterceptor {
  private static final Metadata.Key<String> USER_AGENT =
      Metadata.Key.of("user-agent", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> HEARTBEAT =
      Metadata.Key.of("rondo-heartbeat", Metadata.ASCII_STRING_MARSHALLER);
  private static final int MAX_CLIENT_LENGTH = 100;
  private static final ByteString PROBED_KEY = ByteString.copyFrom(new byte[1]);

  private final CallRecorder recorder;
  private final String member;
  private final CallGate gate = new CallGate();
  private final Map<String, Integer> streams = new ConcurrentHashMap<>();
  private volatile Status unanswered = CallRecorder.GIVEN_UP;

  /** Creates the interceptor of the member with this name. */
  public RecordingInterceptor(CallRecorder recorder, String member) {
    this.recorder = recorder;
    this.member = member;
  }

  @Override
  public <RequestT, ResponseT> ServerCall.Listener<RequestT> interceptCall(
      ServerCall<RequestT, ResponseT> call,
      Metadata headers,
      ServerCallHandler<RequestT, ResponseT> next) {
    if (call.getMethodDescriptor().getType() != MethodType.UNARY) {
      return countStream(client(headers), next.startCall(call, headers));
    }
    if (!recorder.isRecording() && !gate.isShut()) {
      return next.startCall(call, headers);
    }
    var reporting = new ReportingCall<>(call, client(headers));
    return new GatedCallListener<>(
        gate,
        next.startCall(reporting, headers),
        headers.containsKey(HEARTBEAT) ? request -> {} : reporting::begin,
        () -> recorder.end(reporting, unanswered));
  }

  private <RequestT> ServerCall.Listener<RequestT> countStream(
      String client, ServerCall.Listener<RequestT> service) {
    streams.merge(client, 1, Integer::sum);
    return new GatedCallListener<>(
        gate,
        service,
        request -> {},
        () -> streams.computeIfPresent(client, (same, count) -> count == 1 ? null : count - 1));
  }

  private static String client(Metadata headers) {
    var agent = Objects.requireNonNullElse(headers.get(USER_AGENT), "");
    return agent.substring(0, Math.min(agent.length(), MAX_CLIENT_LENGTH));
  }

  private static boolean isProbe(Object request) {
    return request instanceof StatusRequest
        || request instanceof MemberListRequest
        || request instanceof HealthCheckRequest
        || request.equals(TxnRequest.getDefaultInstance())
        || (request instanceof RangeRequest range
            && range.getKey().equals(PROBED_KEY)
            && range.getRangeEnd().isEmpty());
  }

  /** Returns the number of open streams of each client. */
  public Map<String, Integer> streams() {
    return new HashMap<>(streams);
  }

  /** Holds all calls until {@link #release} if a recording is open, and returns whether it does. */
  public boolean holdIfRecording() {
    recorder.pause(member);
    if (recorder.isRecording()) {
      gate.shut();
    }
    return gate.isShut();
  }

  /** Passes the held calls to the services. */
  public void release() {
    recorder.resume(member);
    gate.open();
  }

  /** Records calls that end without a response from now on as ended by the member. */
  public void expectDisconnect() {
    unanswered = CallRecorder.MEMBER_DOWN;
  }

  /** Runs {@code disconnect}, which ends all calls. Those that are held never reach a service. */
  public void abort(Runnable disconnect) {
    expectDisconnect();
    disconnect.run();
    recorder.loseResponses(member);
    gate.discard();
    gate.open();
  }

  private final class ReportingCall<RequestT, ResponseT>
      extends SimpleForwardingServerCall<RequestT, ResponseT> {
    private final String client;

    ReportingCall(ServerCall<RequestT, ResponseT> call, String client) {
      super(call);
      this.client = client;
    }

    void begin(RequestT request) {
      if (!isProbe(request)) {
        recorder.begin(
            this, member, client, requireNonNull(getMethodDescriptor().getBareMethodName()));
      }
    }

    /** Records the end first, so that a client that has its response finds the call recorded. */
    @Override
    public void close(Status status, Metadata trailers) {
      gate.pass(
          () -> {
            recorder.answer(this, status);
            super.close(status, trailers);
          });
    }
  }
}
