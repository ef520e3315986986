package dev.rondo.etcd.balancer;

import static dev.rondo.etcd.balancer.ConnectionTest.GET;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import io.grpc.Attributes;
import io.grpc.netty.NettyChannelBuilder.LocalSocketPicker;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests channels that gRPC shuts down as soon as they start to connect, because a custom channel
 * setting throws an exception.
 */
@Timeout(60)
@Slow
class BrokenChannelTest {
  /** The gRPC logger that reports each broken channel with a stack trace. The tests turn it off. */
  private final Logger grpcLog = Logger.getLogger("io.grpc.internal.ManagedChannelImpl");

  @RegisterExtension final CapturedLog log = new CapturedLog();
  private volatile boolean isBroken = true;

  @BeforeEach
  void silence() {
    grpcLog.setLevel(Level.OFF);
  }

  @AfterEach
  void restore() {
    grpcLog.setLevel(null);
  }

  private final class Throwing extends LocalSocketPicker {
    @Override
    public @Nullable SocketAddress createSocketAddress(SocketAddress remote, Attributes ignored) {
      if (isBroken) {
        throw new IllegalStateException("thrown by the test");
      }
      return null;
    }
  }

  @Test
  void replacesRepeatedlyBrokenChannelsWithBackoff() {
    List<ConnectionEvent> events = new CopyOnWriteArrayList<>();
    try (ScriptedServer server = ScriptedServer.start();
        Connection connection =
            Connection.builder()
                .endpoints(server.endpoint())
                .listener(events::add)
                .grpc(
                    GrpcTuning.builder()
                        .channel(builder -> builder.localSocketPicker(new Throwing()))
                        .build())
                .build()) {
      server.on(
          KVGrpc.getRangeMethod(),
          (request, call) -> call.reply(RangeResponse.getDefaultInstance()));
      Calls calls = Calls.over(connection);
      Calls hasty = calls.with(calls.settings().with(call -> call.timeout(Duration.ofMillis(300))));

      assertThatThrownBy(() -> get(hasty))
          .isInstanceOfSatisfying(
              EtcdException.class, e -> assertThat(e.code()).isEqualTo(Code.UNAVAILABLE))
          .hasMessageContaining(
              "the gRPC channel has failed, and the client is replacing it (thrown by the test)");

      // With backoff, the channel is replaced after 0, 20, 40, 80 and 160 ms.
      assertThat(events).hasSizeBetween(2, 10);
      isBroken = false;
      get(calls);
    }
  }

  @Test
  void logsOnceIfTheChannelCustomizerThrowsForEachReplacementChannel() {
    AtomicInteger channels = new AtomicInteger();
    GrpcTuning tuning =
        GrpcTuning.builder()
            .channel(
                builder -> {
                  if (channels.incrementAndGet() > 1) {
                    throw new IllegalStateException("no second channel");
                  }
                  builder.localSocketPicker(new Throwing());
                })
            .build();
    try (ScriptedServer server = ScriptedServer.start();
        Connection unused =
            Connection.builder().endpoints(server.endpoint()).grpc(tuning).build()) {
      await().until(() -> channels.get() > 3);

      assertThat(log.text())
          .containsOnlyOnce("cannot replace the gRPC channel")
          .contains("IllegalStateException: no second channel");
    }
  }

  private static void get(Calls calls) {
    Blocking.await(calls.call(GET, RangeRequest.getDefaultInstance(), answer -> answer));
  }
}
