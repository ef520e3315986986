package dev.rondo.etcd.benchmarks.features;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.util.Locale;
import java.util.concurrent.atomic.LongAdder;

/** Counts all calls of a client, including its probes, and the bytes of their messages. */
final class TrafficCounter extends ClientStreamTracer.Factory implements ClientInterceptor {
  private final LongAdder calls = new LongAdder();
  private final LongAdder sent = new LongAdder();
  private final LongAdder received = new LongAdder();

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    calls.increment();
    return next.newCall(method, options.withStreamTracerFactory(this));
  }

  @Override
  public ClientStreamTracer newClientStreamTracer(
      ClientStreamTracer.StreamInfo info, Metadata headers) {
    return new ClientStreamTracer() {
      @Override
      public void outboundWireSize(long bytes) {
        sent.add(bytes);
      }

      @Override
      public void inboundWireSize(long bytes) {
        received.add(bytes);
      }
    };
  }

  void reset() {
    calls.reset();
    sent.reset();
    received.reset();
  }

  /** Returns a cell of a table: the calls, request bytes and response bytes per put. */
  String cell(long puts) {
    return String.format(
        Locale.ROOT,
        "%.2f / %.0f / %.0f",
        calls.doubleValue() / puts,
        sent.doubleValue() / puts,
        received.doubleValue() / puts);
  }
}
