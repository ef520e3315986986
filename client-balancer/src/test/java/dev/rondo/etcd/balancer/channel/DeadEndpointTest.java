package dev.rondo.etcd.balancer.channel;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.testing.HostileServer;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Slow;
import io.grpc.Attributes;
import io.grpc.netty.NettyChannelBuilder.LocalSocketPicker;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that gRPC adds no connection attempts of its own to those of the client. */
@Timeout(60)
@Slow
class DeadEndpointTest {
  /** The client's backoff stretches this many attempts well beyond gRPC's first backoff of 1 s. */
  private static final int ATTEMPTS = 10;

  private final Dials dials = new Dials();

  /** Counts the sockets that gRPC connects for each subchannel, which has its own attributes. */
  private static final class Dials extends LocalSocketPicker {
    final Map<Attributes, Integer> bySubchannel = new ConcurrentHashMap<>();

    @Override
    public SocketAddress createSocketAddress(SocketAddress remote, Attributes attributes) {
      if (remote instanceof InetSocketAddress || remote instanceof UnixDomainSocketAddress) {
        bySubchannel.merge(attributes, 1, Integer::sum);
      }
      return null;
    }
  }

  private ConnectionBuilder<Connection> builder(String endpoint) {
    return Connection.builder()
        .endpoints(endpoint)
        .grpc(GrpcTuning.builder().channel(channel -> channel.localSocketPicker(dials)).build());
  }

  private void assertOneDialPerAttempt(Connection connection) {
    await().until(() -> dials.bySubchannel.size() >= ATTEMPTS);

    assertThat(dials.bySubchannel.values()).containsOnly(1);
    assertThat(connection.endpoints().get(0).lastFailure().orElseThrow().reason())
        .doesNotContainIgnoringCase("unsupported");
  }

  @ParameterizedTest
  @ValueSource(strings = {"http", "https"})
  void dialsOncePerAttemptIfTheServerClosesEachConnection(String scheme) {
    try (HostileServer server = HostileServer.closing();
        Connection connection = builder(scheme + "://127.0.0.1:" + server.port()).build()) {
      assertOneDialPerAttempt(connection);
    }
  }

  @Test
  void dialsOncePerAttemptIfTheHttpProxyRejectsTheTunnel() {
    try (HostileServer proxy = HostileServer.plainHttp();
        Connection connection = builder("https://etcd.test").httpProxy(proxy.endpoint()).build()) {
      assertOneDialPerAttempt(connection);
    }
  }

  @Test
  void dialsOncePerAttemptIfTheSocketFileIsMissing(@TempDir Path folder) {
    try (Connection connection = builder("unix://" + folder.resolve("etcd.sock")).build()) {
      assertOneDialPerAttempt(connection);
    }
  }

  @Test
  void dialsOncePerAttemptAfterALostConnectionAndReconnectsWhenTheServerIsBack() {
    try (ScriptedServer server = ScriptedServer.start();
        Connection connection = builder(server.endpoint()).build()) {
      connection.awaitReady(PATIENCE);

      server.stop();

      assertOneDialPerAttempt(connection);
      server.restart();
      connection.awaitReady(PATIENCE);
    }
  }
}
