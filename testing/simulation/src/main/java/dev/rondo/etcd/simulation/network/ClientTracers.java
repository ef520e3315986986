package dev.rondo.etcd.simulation.network;

import dev.rondo.etcd.balancer.transport.CallAttempt;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientStreamTracer;
import io.grpc.ForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the client's tracer of a call. The in-process transport reports only whole messages to it,
 * while a socket reports each part.
 */
public final class ClientTracers implements ClientInterceptor {
  private static final Metadata.Key<String> NUMBER =
      Metadata.Key.of("simulated-call", Metadata.ASCII_STRING_MARSHALLER);

  // Weak, because some calls never reach a socket.
  private final Map<String, WeakReference<CallAttempt>> attempts = new HashMap<>();
  private long calls;

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    CallAttempt attempt = CallAttempt.of(options);
    return new ForwardingClientCall.SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void start(ClientCall.Listener<R> listener, Metadata headers) {
        if (attempt != null) {
          String number = Long.toString(calls++);
          attempts.put(number, new WeakReference<>(attempt));
          headers.put(NUMBER, number);
        }
        super.start(listener, headers);
      }
    };
  }

  /** Returns the tracer of the call with these headers, once; null for a probe. */
  @Nullable ClientStreamTracer take(Metadata headers) {
    WeakReference<CallAttempt> known = attempts.remove(headers.get(NUMBER));
    CallAttempt attempt = known == null ? null : known.get();
    return attempt == null ? null : attempt.stream();
  }
}
