package dev.rondo.etcd.balancer.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests which event loops a connection uses. */
@Timeout(60)
class EventLoopChoiceTest {
  @AutoClose private final ScriptedServer one = server();
  @AutoClose private final ScriptedServer other = server();
  // The names of the threads that have received a response.
  private final Set<String> threads = ConcurrentHashMap.newKeySet();

  @Test
  void allMembersShareOneEventLoop() {
    readFromBoth(GrpcTuning.builder());

    assertThat(threads).singleElement().asString().startsWith("rondo-io");
  }

  /**
   * This test would fail if Netty's epoll transport were one of Rondo's dependencies, because epoll
   * sockets do not work with NIO event loops.
   */
  @Test
  @SuppressWarnings("deprecation") // the successor of NioEventLoopGroup needs Netty 4.2
  void theApplicationMayGiveItsOwnLoopsWithoutAChannelType() {
    var group = new NioEventLoopGroup(2, new DefaultThreadFactory("own"));
    try {
      readFromBoth(GrpcTuning.builder().channel(channel -> channel.eventLoopGroup(group)));
    } finally {
      var unused = group.shutdownGracefully();
    }

    assertThat(threads).isNotEmpty().allMatch(name -> name.startsWith("own"));
  }

  private static ScriptedServer server() {
    ScriptedServer server = ScriptedServer.start();
    server.on(
        KVGrpc.getRangeMethod(), (request, call) -> call.reply(RangeResponse.getDefaultInstance()));
    return server;
  }

  private void readFromBoth(GrpcTuning.Builder tuning) {
    try (Connection connection =
        Connection.builder()
            .endpoints(one.endpoint(), other.endpoint())
            .policy(PickPolicy.ROUND_ROBIN)
            .grpc(tuning.interceptor(new ThreadRecorder()).build())
            .build()) {
      while (one.received(KVGrpc.getRangeMethod()).isEmpty()
          || other.received(KVGrpc.getRangeMethod()).isEmpty()) {
        Blocking.await(
            Calls.over(connection)
                .call(Rpcs.Kv.GET, RangeRequest.getDefaultInstance(), response -> response));
      }
    }
  }

  /**
   * Records the threads that receive responses. It uses a stream tracer, because gRPC always calls
   * tracers on the event loop.
   */
  private final class ThreadRecorder extends ClientStreamTracer.Factory
      implements ClientInterceptor {
    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      return next.newCall(method, options.withStreamTracerFactory(this));
    }

    @Override
    public ClientStreamTracer newClientStreamTracer(
        ClientStreamTracer.StreamInfo info, Metadata headers) {
      return new ClientStreamTracer() {
        @Override
        public void inboundHeaders() {
          threads.add(Thread.currentThread().getName());
        }
      };
    }
  }
}
