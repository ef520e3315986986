package dev.rondo.etcd.testing;

import static dev.rondo.etcd.testing.ScriptedServer.QUORUM_PROBE;
import static dev.rondo.etcd.testing.ScriptedServer.RANGE;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/**
 * Counts what a client sends, including retries, but not the heartbeats of its watches. Its quorum
 * probes count as messages, and not as calls. Thread-safe.
 */
public final class RequestCounter implements ClientInterceptor {
  private final Predicate<MethodDescriptor<?, ?>> countsCall;
  private final Predicate<Object> countsMessage;
  private final Queue<Object> messages = new ConcurrentLinkedQueue<>();
  private final AtomicInteger count = new AtomicInteger();

  private RequestCounter(
      Predicate<MethodDescriptor<?, ?>> countsCall, Predicate<Object> countsMessage) {
    this.countsCall = countsCall;
    this.countsMessage = countsMessage;
  }

  /** Counts the calls or streams of one method. */
  public static RequestCounter ofCalls(MethodDescriptor<?, ?> method) {
    return new RequestCounter(method::equals, message -> false);
  }

  /** Counts the calls and streams of the service with this full name. */
  public static RequestCounter ofService(String name) {
    return new RequestCounter(method -> name.equals(method.getServiceName()), message -> false);
  }

  /** Counts the matching messages of all calls and streams. */
  public static RequestCounter ofMessages(Predicate<Object> matches) {
    return new RequestCounter(method -> false, matches);
  }

  /** Returns the count since the start or the last {@link #reset}. */
  public int count() {
    return count.get();
  }

  /** Returns the messages that were counted, in their order. */
  public List<Object> messages() {
    return List.copyOf(messages);
  }

  /** Starts again at zero. */
  public void reset() {
    messages.clear();
    count.set(0);
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    boolean isRead = method.getFullMethodName().equals(RANGE);
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      private volatile boolean isHeartbeat;

      @Override
      public void start(Listener<R> listener, Metadata headers) {
        isHeartbeat = headers.keys().contains("rondo-heartbeat");
        if (!isRead && countsCall.test(method)) {
          count.incrementAndGet();
        }
        super.start(listener, headers);
      }

      @Override
      public void sendMessage(Q message) {
        if (isRead && !isHeartbeat && !QUORUM_PROBE.equals(message) && countsCall.test(method)) {
          count.incrementAndGet();
        }
        if (!isHeartbeat && countsMessage.test(message)) {
          messages.add(message);
          count.incrementAndGet();
        }
        super.sendMessage(message);
      }
    };
  }
}
