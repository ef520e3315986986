package dev.rondo.etcd.integration.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests an interceptor that passes on the response headers only together with the message. */
class BufferingInterceptorTest {
  @AutoClose private final EtcdCluster cluster = EtcdBackend.any().cluster().start();

  @Test
  void aScanDoesNotWaitForTheHeaders() {
    GrpcTuning buffering = GrpcTuning.builder().interceptor(new HeaderBuffer()).build();
    try (Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).grpc(buffering).build()) {
      etcd.kv().putAll(Map.of("a", "1", "b", "2"));

      assertThat(etcd.kv().scan(KeyRange.all()).stream()).hasSize(2);
    }
  }

  private static final class HeaderBuffer implements ClientInterceptor {
    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        @Override
        public void start(Listener<R> listener, Metadata requestHeaders) {
          super.start(
              new SimpleForwardingClientCallListener<>(listener) {
                private final Metadata held = new Metadata();

                @Override
                public void onHeaders(Metadata headers) {
                  held.merge(headers);
                }

                @Override
                public void onMessage(R message) {
                  super.onHeaders(held);
                  super.onMessage(message);
                }
              },
              requestHeaders);
        }
      };
    }
  }
}
