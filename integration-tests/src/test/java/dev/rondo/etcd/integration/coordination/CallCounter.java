package dev.rondo.etcd.integration.coordination;

import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.wire.KVGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts a client's calls about keys, but not its streams, nor the status that its watches ask for
 * now and then.
 */
final class CallCounter implements ClientInterceptor {
  private final AtomicInteger calls = new AtomicInteger();
  private final AtomicInteger gets = new AtomicInteger();

  GrpcTuning tuning() {
    return GrpcTuning.builder().interceptor(this).build();
  }

  int calls() {
    return calls.get();
  }

  /** Returns how many of the calls were gets. */
  int gets() {
    return gets.get();
  }

  void reset() {
    gets.set(0);
    calls.set(0);
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    if (method.equals(KVGrpc.getRangeMethod())) {
      gets.incrementAndGet();
    }
    if (KVGrpc.SERVICE_NAME.equals(method.getServiceName())) {
      calls.incrementAndGet();
    }
    return next.newCall(method, options);
  }
}
