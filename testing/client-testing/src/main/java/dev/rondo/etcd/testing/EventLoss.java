package dev.rondo.etcd.testing;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Drops watch responses that have events, as a faulty member or proxy does. Works with Rondo's
 * message classes and with jetcd's. Thread-safe.
 */
public final class EventLoss implements ClientInterceptor {
  private final BooleanSupplier isLost;
  private final AtomicInteger lost = new AtomicInteger();
  private final AtomicInteger delivered = new AtomicInteger();

  /** Creates an interceptor that asks {@code isLost} once for each response with events. */
  public EventLoss(BooleanSupplier isLost) {
    this.isLost = isLost;
  }

  /** Returns how many responses have been dropped. */
  public int lost() {
    return lost.get();
  }

  /** Returns how many responses with events have reached the client. */
  public int delivered() {
    return delivered.get();
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void start(Listener<R> listener, Metadata headers) {
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onMessage(R message) {
                if (drops(message)) {
                  request(1);
                } else {
                  super.onMessage(message);
                }
              }
            },
            headers);
      }
    };
  }

  private boolean drops(Object message) {
    if (!(message instanceof Message response) || !hasEvents(response)) {
      return false;
    }
    boolean drops = isLost.getAsBoolean();
    (drops ? lost : delivered).incrementAndGet();
    return drops;
  }

  private static boolean hasEvents(Message response) {
    FieldDescriptor events = response.getDescriptorForType().findFieldByName("events");
    return events != null && response.getRepeatedFieldCount(events) > 0;
  }
}
