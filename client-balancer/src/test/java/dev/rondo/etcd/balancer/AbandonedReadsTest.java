package dev.rondo.etcd.balancer;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.transport.CallAttempt;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.PutResponse;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.TxnRequest;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that reads whose callers have given up cause only a bounded amount of work. */
@Timeout(60)
@SuppressWarnings("deprecation") // the successor of NioEventLoopGroup needs Netty 4.2
@Slow
class AbandonedReadsTest {
  private static final int LIMIT = 16;
  private static final TxnRequest GETS =
      TxnRequest.newBuilder()
          .addSuccess(RequestOp.newBuilder().setRequestRange(RangeRequest.getDefaultInstance()))
          .build();

  private final ScriptedServer server = ScriptedServer.start();
  private final NioEventLoopGroup loop = new NioEventLoopGroup(1);
  private final CompletableFuture<Void> unblocked = new CompletableFuture<>();
  private final StreamCounter streams = new StreamCounter();
  private final Connection connection =
      Connection.builder()
          .endpoints(server.endpoint())
          .liveness(PATIENCE, PATIENCE) // or a slow machine would make the client hold back writes
          .grpc(
              GrpcTuning.builder()
                  .interceptor(streams)
                  .channel(
                      builder -> builder.eventLoopGroup(loop).channelType(NioSocketChannel.class))
                  .build())
          .build();
  private final Calls calls = Calls.over(connection);

  @BeforeEach
  void connect() {
    server.on(
        KVGrpc.getRangeMethod(), (request, call) -> call.reply(RangeResponse.getDefaultInstance()));
    server.on(
        KVGrpc.getPutMethod(), (request, call) -> call.reply(PutResponse.getDefaultInstance()));
    server.on(KVGrpc.getTxnMethod(), (request, call) -> {});
    Blocking.await(get(calls));
  }

  @AfterEach
  void close() {
    unblocked.complete(null);
    connection.close();
    server.close();
    var unused = loop.shutdownGracefully();
  }

  private static CompletableFuture<RangeResponse> get(Calls calls) {
    return calls.call(ConnectionTest.GET, RangeRequest.getDefaultInstance(), answer -> answer);
  }

  @Test
  void getsThatAreCancelledWhileTheEventLoopIsBusyDoNotFillItsQueue() {
    CompletableFuture<Void> blocked = new CompletableFuture<>();
    loop.execute(
        () -> {
          blocked.complete(null);
          unblocked.join();
        });
    blocked.join(); // until then, an earlier task of the event loop could still write requests
    streams.count.set(0);

    for (int i = 0; i < 200; i++) {
      get(calls).cancel(true);
    }
    CompletableFuture<RangeResponse> wanted = get(calls);

    assertThat(streams.count).hasValue(LIMIT);
    var put = calls.call(Rpcs.Kv.PUT, PutRequest.getDefaultInstance(), answer -> answer);
    assertThat(streams.count).as("a write is not held back").hasValue(LIMIT + 1);
    unblocked.complete(null);
    assertThat(wanted).succeedsWithin(PATIENCE);
    assertThat(put).succeedsWithin(PATIENCE);
  }

  @Test
  void abandonedBatchesKeepRunningWithoutHoldingBackOtherReads() {
    for (int i = 1; i <= 2 * LIMIT; i++) {
      var batch = calls.call(Rpcs.Kv.BATCHED_GETS, GETS, answer -> answer);
      server.awaitReceived(KVGrpc.getTxnMethod(), i);
      batch.cancel(true);
    }

    assertThat(get(calls)).succeedsWithin(PATIENCE);
    assertThat(server.calls(KVGrpc.getTxnMethod())).noneMatch(batch -> batch.isCancelled());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anAbandonedBatchIsCancelledOnceItsResponseHasBegun(boolean hasBegunBefore) {
    var batch = calls.call(Rpcs.Kv.BATCHED_GETS, GETS, answer -> answer);
    server.awaitReceived(KVGrpc.getTxnMethod(), 1);
    var received = server.calls(KVGrpc.getTxnMethod()).get(0);

    if (hasBegunBefore) {
      received.sendHeaders();
      Blocking.await(get(calls)); // its response follows those headers
      batch.cancel(true);
    } else {
      batch.cancel(true);
      received.sendHeaders();
    }

    await().until(received::isCancelled);
  }

  @Test
  void anyOtherReadIsCancelledAtTheServer() {
    var txn = calls.call(Rpcs.Kv.READ_TXN, GETS, answer -> answer);
    server.awaitReceived(KVGrpc.getTxnMethod(), 1);

    txn.cancel(true);

    await().until(server.calls(KVGrpc.getTxnMethod()).get(0)::isCancelled);
  }

  /** Counts the calls that gRPC has handed to a connection. */
  private static final class StreamCounter extends ClientStreamTracer.Factory
      implements ClientInterceptor {
    final AtomicInteger count = new AtomicInteger();

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      boolean isCall = CallAttempt.of(options) != null; // and not a probe
      return next.newCall(method, isCall ? options.withStreamTracerFactory(this) : options);
    }

    @Override
    public ClientStreamTracer newClientStreamTracer(
        ClientStreamTracer.StreamInfo info, Metadata headers) {
      return new ClientStreamTracer() {
        @Override
        public void streamCreated(Attributes transport, Metadata sent) {
          count.incrementAndGet();
        }
      };
    }
  }
}
