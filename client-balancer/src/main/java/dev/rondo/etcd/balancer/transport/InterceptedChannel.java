package dev.rondo.etcd.balancer.transport;

import dev.rondo.etcd.balancer.internal.ConnectionLog;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC channel that applies the application's interceptors to each call. If gRPC or an
 * interceptor throws an exception, only the affected call fails, and the exception does not reach
 * the client's own code.
 */
public final class InterceptedChannel extends Channel {
  private final Channel channel;
  private final List<ClientInterceptor> interceptors;
  private final Runnable onEventLoopEnded;
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  /**
   * Adds {@code interceptors} to {@code channel}. As in gRPC, the last interceptor is called first.
   *
   * @param onEventLoopEnded runs when a call's event loop turns out to have terminated or to be
   *     blocked
   */
  public InterceptedChannel(
      Channel channel, List<ClientInterceptor> interceptors, Runnable onEventLoopEnded) {
    this.channel = channel;
    this.interceptors = interceptors;
    this.onEventLoopEnded = onEventLoopEnded;
  }

  @Override
  public String authority() {
    return channel.authority();
  }

  @Override
  public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
    CallAttempt attempt = CallAttempt.of(options);
    GuardedCall<Q, R> call =
        interceptors.isEmpty()
            ? uninterceptedCall(method, options)
            : new GuardedCall<>(
                options,
                thrown -> interceptorFailed(method, attempt, thrown),
                above -> interceptedCall(method, options, above));
    if (attempt != null) {
      attempt.setCall(call, onEventLoopEnded);
    }
    return call;
  }

  private <Q, R> ClientCall<Q, R> interceptedCall(
      MethodDescriptor<Q, R> method, CallOptions options, GuardedCall<Q, R> above) {
    Channel below = new Below(above, method, CallAttempt.of(options));
    ClientCall<Q, R> call =
        ClientInterceptors.intercept(below, interceptors).newCall(method, options);
    Executor executor = options.getExecutor();
    return executor == null ? call : new ConfinedCall<>(call, executor, above::listenerFailed);
  }

  private <Q, R> GuardedCall<Q, R> uninterceptedCall(
      MethodDescriptor<Q, R> method, CallOptions options) {
    return new GuardedCall<>(options, this::grpcFailed, above -> channel.newCall(method, options));
  }

  /**
   * Returns the status for a call whose interceptor has thrown. The application never sees the
   * failure of a probe or a long-lived stream, so the first such exception is also logged.
   */
  private Status interceptorFailed(
      MethodDescriptor<?, ?> method, @Nullable CallAttempt attempt, Throwable thrown) {
    boolean hasCaller = attempt != null && attempt.kind() != CallAttempt.Kind.STREAM;
    if (!hasCaller && !hasWarned.getAndSet(true)) {
      ConnectionLog.get()
          .warn(
              "a gRPC interceptor has thrown an exception for {}, which the client calls in the"
                  + " background. Make the interceptor work for background requests too; further"
                  + " such exceptions are not logged",
              method.getFullMethodName(),
              thrown);
    }
    return Status.CANCELLED.withDescription("an interceptor failed").withCause(thrown);
  }

  private Status grpcFailed(Throwable thrown) {
    if (thrown instanceof RejectedExecutionException) {
      onEventLoopEnded.run();
      return Status.UNAVAILABLE.withDescription("gRPC's event loop has ended").withCause(thrown);
    }
    return Status.CANCELLED
        .withDescription("gRPC threw an exception while making the call")
        .withCause(thrown);
  }

  /**
   * The channel to which the interceptors pass their calls. If an interceptor's listener throws in
   * {@code onClose}, this channel fails the outer call, whose own listener would otherwise never be
   * closed.
   */
  private final class Below extends Channel {
    private final GuardedCall<?, ?> above;
    private final String methodName;
    private final @Nullable CallAttempt attempt;

    Below(GuardedCall<?, ?> above, MethodDescriptor<?, ?> method, @Nullable CallAttempt attempt) {
      this.above = above;
      this.methodName = method.getFullMethodName();
      this.attempt = attempt;
    }

    /**
     * Puts the attempt back into the call options, because an interceptor may have dropped them.
     * Without the attempt, a write that has been sent would count as never sent.
     */
    private CallOptions withAttempt(MethodDescriptor<?, ?> method, CallOptions options) {
      return attempt != null && method.getFullMethodName().equals(methodName)
          ? attempt.addTo(options)
          : options;
    }

    @Override
    public String authority() {
      return channel.authority();
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
      return new SimpleForwardingClientCall<>(
          uninterceptedCall(method, withAttempt(method, options))) {
        @Override
        public void start(Listener<R> listener, Metadata headers) {
          super.start(
              new SimpleForwardingClientCallListener<>(listener) {
                @Override
                public void onClose(Status status, Metadata trailers) {
                  try {
                    super.onClose(status, trailers);
                  } catch (Throwable e) {
                    above.fail(e);
                  }
                }
              },
              headers);
        }
      };
    }
  }
}
