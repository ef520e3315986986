package dev.rondo.etcd.balancer;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import io.netty.channel.EventLoop;
import io.netty.channel.nio.NioEventLoop;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.nio.NioTask;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests event loops that have died or are blocked. A Netty event loop dies when an {@link Error} is
 * thrown in it, for example because memory runs out, and leaves its connections open.
 */
@Timeout(60)
@SuppressWarnings("deprecation") // the successor of NioEventLoopGroup needs Netty 4.2
@Slow
class BrokenEventLoopTest {

  private final ScriptedServer server = ScriptedServer.start();
  private final NioEventLoopGroup group = new NioEventLoopGroup(2);
  private final CountDownLatch end = new CountDownLatch(1);
  private final Connection connection = connect(server);

  /** Which of the two event loops has died or is blocked. */
  enum Which {
    FIRST,
    SECOND,
    BOTH
  }

  @AfterEach
  void close() {
    end.countDown();
    connection.close();
    server.close();
    var unused = group.shutdownGracefully();
  }

  @ParameterizedTest
  @EnumSource
  void callsContinueIfAnEventLoopHasDied(Which ended) throws Exception {
    CompletableFuture<RangeResponse> underWay = callThatIsNotAnswered();

    for (EventLoop loop : loops(ended)) {
      throwIn(loop);
    }

    assertThatCallsGoOn(underWay);
  }

  @ParameterizedTest
  @EnumSource
  void callsContinueIfAnEventLoopIsBlocked(Which blocked) {
    CompletableFuture<RangeResponse> underWay = callThatIsNotAnswered();

    loops(blocked).forEach(loop -> loop.execute(this::block));

    assertThatCallsGoOn(underWay);
  }

  @Test
  void aStalledEventLoopDoesNotUseUpTheConnectTimeout() {
    loops(Which.BOTH).forEach(loop -> loop.execute(this::block));

    try (Connection late = connect(server)) {
      await()
          .during(Duration.ofSeconds(4)) // longer than the connect timeout of 3 s
          .until(() -> late.endpoints().get(0).lastFailure().isEmpty());
      end.countDown();

      await().until(() -> ConnectionTest.connected(late) == 1);
    }
  }

  @Test
  void aConnectionAttemptEventuallyFailsIfItsEventLoopStaysBlocked() {
    loops(Which.BOTH).forEach(loop -> loop.execute(this::block));

    try (Connection late = connect(server)) {
      await().until(() -> late.endpoints().get(0).lastFailure().isPresent());
      end.countDown();
    }
  }

  @Test
  void aMemberThatIgnoresTheFirstProbeIsNotConnectedAfterAStall() {
    try (ScriptedServer silent = ScriptedServer.start()) {
      silent.on(MaintenanceGrpc.getStatusMethod(), (request, call) -> {});
      // Allow only one connection. Otherwise the client would open more connections in parallel,
      // and the last one might start after the connect timeout has doubled.
      try (Connection late = builder(silent).maxConnectionsPerEndpoint(1).build()) {
        silent.awaitReceived(MaintenanceGrpc.getStatusMethod(), 1);
        // On a busy machine, the first connection attempt may time out before it sends its probe.
        // The next attempt then has twice the timeout.
        String earlier = lastReason(late);
        int seconds = earlier.isEmpty() ? 3 : 6;
        loops(Which.BOTH).forEach(loop -> loop.execute(this::block));
        await().until(silent.calls(MaintenanceGrpc.getStatusMethod()).get(0)::isCancelled);
        // By now the probe has missed its deadline, but the connection attempt has time left.
        end.countDown();

        assertThat(await().until(() -> lastReason(late), now -> !now.equals(earlier)))
            .isEqualTo("no response from the server within " + seconds + " s");
        assertThat(ConnectionTest.connected(late)).isZero();
      }
    }
  }

  private static String lastReason(Connection connection) {
    return connection.endpoints().get(0).lastFailure().map(failure -> failure.reason()).orElse("");
  }

  private Connection connect(ScriptedServer to) {
    return builder(to).build();
  }

  private ConnectionBuilder<Connection> builder(ScriptedServer to) {
    return Connection.builder()
        .endpoints(to.endpoint())
        .grpc(
            GrpcTuning.builder()
                .channel(
                    builder -> builder.eventLoopGroup(group).channelType(NioSocketChannel.class))
                .build());
  }

  private CompletableFuture<RangeResponse> callThatIsNotAnswered() {
    server.on(KVGrpc.getRangeMethod(), (request, call) -> {});
    CompletableFuture<RangeResponse> underWay = get(Calls.over(connection).async());
    await().until(() -> server.received(KVGrpc.getRangeMethod()).size() == 1);
    server.on(
        KVGrpc.getRangeMethod(), (request, call) -> call.reply(RangeResponse.getDefaultInstance()));
    return underWay;
  }

  private void assertThatCallsGoOn(CompletableFuture<RangeResponse> underWay) {
    server.calls(KVGrpc.getRangeMethod()).get(0).reply(RangeResponse.getDefaultInstance());
    for (int i = 0; i < 10; i++) {
      Blocking.await(get(Calls.over(connection)));
      assertThat(get(Calls.over(connection).async())).succeedsWithin(PATIENCE);
    }
    assertThat(underWay).succeedsWithin(PATIENCE);
  }

  private static CompletableFuture<RangeResponse> get(Calls calls) {
    return calls.call(ConnectionTest.GET, RangeRequest.getDefaultInstance(), answer -> answer);
  }

  private List<EventLoop> loops(Which which) {
    List<EventLoop> loops = new ArrayList<>();
    group.forEach(loop -> loops.add((EventLoop) loop));
    return switch (which) {
      case FIRST -> loops.subList(0, 1);
      case SECOND -> loops.subList(1, 2);
      case BOTH -> loops;
    };
  }

  private static void throwIn(EventLoop loop) throws IOException {
    Pipe pipe = Pipe.open();
    pipe.source().configureBlocking(false);
    ((NioEventLoop) loop).register(pipe.source(), SelectionKey.OP_READ, new Throwing());
    pipe.sink().write(ByteBuffer.allocate(1));
    await().until(loop::isShutdown);
  }

  private void block() {
    try {
      end.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static final class Throwing implements NioTask<SelectableChannel> {
    @Override
    public void channelReady(SelectableChannel channel, SelectionKey key) {
      throw new OutOfMemoryError("thrown by the test");
    }

    @Override
    public void channelUnregistered(SelectableChannel channel, Throwable cause) {}
  }
}
