package dev.rondo.etcd.coordination;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.wire.KVGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/**
 * Tests that locks and counters back off when their calls fail immediately, as can happen behind an
 * overloaded proxy.
 */
class RetryPausesTest extends TwoProcesses {
  private static final Duration FAULT = ofSeconds(10);

  private boolean isFailing = true;
  private final RequestCounter txns = RequestCounter.ofCalls(KVGrpc.getTxnMethod());
  private final GrpcTuning tuning =
      GrpcTuning.builder().interceptor(new FailedResponses()).interceptor(txns).build();
  private final CoordinationClient client =
      CoordinationClient.over(cluster.connect(process, Connection.builder().grpc(tuning)));

  @Test
  void aLockContenderBacksOffAfterUnknownOutcomes() {
    process.after(FAULT, () -> isFailing = false);

    client.lock("a").acquire(FOREVER);

    assertThat(txns.count()).isBetween(10, 25);
  }

  @Test
  void aCounterBacksOffAfterUnknownOutcomes() {
    process.after(FAULT, () -> isFailing = false);

    client.counter("a").next(10);

    assertThat(txns.count()).isBetween(10, 25);
  }

  /** Replaces the responses to transactions with a failure. */
  private final class FailedResponses implements ClientInterceptor {
    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      ClientCall<Q, R> call = next.newCall(method, options);
      if (!isFailing || !method.getFullMethodName().endsWith("/Txn")) {
        return call;
      }
      return new SimpleForwardingClientCall<>(call) {
        @Override
        public void start(Listener<R> listener, Metadata headers) {
          call.start(
              new Listener<>() {
                @Override
                public void onClose(Status status, Metadata trailers) {
                  listener.onClose(Status.UNAVAILABLE, trailers);
                }
              },
              headers);
        }
      };
    }
  }
}
