package dev.rondo.etcd.companion;

import static dev.rondo.etcd.companion.CompanionClient.range;
import static dev.rondo.etcd.companion.CompanionFront.CONNECTIONS;
import static dev.rondo.etcd.companion.CompanionFront.REQUESTS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.wire.KVGrpc;
import io.grpc.Grpc;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests where a front listens, and how it goes with the other settings. */
@Timeout(120)
@Slow
class FrontSettingsTest {
  private final CompanionClusterBuilder builder = CompanionCluster.builder();

  @Test
  void thereIsNoFrontByDefault() {
    try (var cluster = builder.start()) {
      assertThat(cluster.frontEndpoint()).isEmpty();
    }
  }

  @Test
  void listensOnLoopbackAndIsNotAdvertised() {
    try (var cluster = builder.front(REQUESTS).start();
        var client = CompanionClient.of(cluster.frontEndpoint().orElseThrow())) {
      var front = cluster.frontEndpoint().orElseThrow();

      assertThat(front).startsWith("http://127.0.0.1:").isNotIn(cluster.endpoints());
      assertThat(client.members().get(0).getClientURLsList()).isEqualTo(cluster.endpoints());
    }
  }

  @Test
  void listensOnTheHostOfTheFirstMember() {
    builder.front(CONNECTIONS).member(0, member -> member.listen("localhost", 0));

    try (var cluster = builder.start()) {
      assertThat(cluster.frontEndpoint().orElseThrow()).startsWith("http://localhost:");
    }
  }

  @Test
  void l4BalancerPassesMutualTlsThrough() throws IOException {
    try (var certificates = Certificates.create();
        var cluster = builder.tls(tls(certificates)).front(CONNECTIONS).start()) {
      var front = URI.create(cluster.frontEndpoint().orElseThrow());
      var own = certificates.client();
      var credentials =
          TlsChannelCredentials.newBuilder()
              .trustManager(certificates.ca().toFile())
              .keyManager(own.certificate().toFile(), own.key().toFile())
              .build();
      var channel =
          Grpc.newChannelBuilderForAddress(front.getHost(), front.getPort(), credentials).build();

      try {
        var kv = KVGrpc.newBlockingStub(channel).withDeadlineAfter(30, SECONDS);
        assertThat(kv.range(range("key")).getHeader().getMemberId())
            .isEqualTo(cluster.member(0).id());
        assertThat(front).hasScheme("https");
      } finally {
        channel.shutdownNow();
      }
    }
  }

  @Test
  void l7BalancerRejectsTlsBeforeAnyFileIsCreated(@TempDir Path directory) {
    try (var certificates = Certificates.create()) {
      builder.front(REQUESTS).tls(tls(certificates)).dataDir(directory);

      assertThatThrownBy(builder::start)
          .isInstanceOf(IllegalStateException.class)
          .hasMessageStartingWith("CompanionFront.REQUESTS does not support TLS");
      assertThat(directory).isEmptyDirectory();
    }
  }

  @Test
  void reportsAPortInUseAndLeavesTheDataDirectoryUnclaimed(@TempDir Path directory)
      throws IOException {
    try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      builder.dataDir(directory).members(3).front(CONNECTIONS, taken.getLocalPort());

      assertThatThrownBy(builder::start)
          .hasMessageStartingWith(
              "the front (load balancer) cannot listen on 127.0.0.1:" + taken.getLocalPort());
      builder.members(1).front(CONNECTIONS).start().close();
    }
  }

  @Test
  void aPortThatCannotBeUsedIsRefused() throws IOException {
    try (var own = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      int port = own.getLocalPort();
      builder.front(CONNECTIONS, port).member(0, member -> member.listen("127.0.0.1", port));

      assertThatThrownBy(builder::start)
          .hasMessageEndingWith(
              "this port is configured more than once; give each URL its own port");
      assertThatThrownBy(() -> builder.front(REQUESTS, 65_536))
          .hasMessage("port must be 0 to 65535, but was 65536");
    }
  }

  private static CompanionTls tls(Certificates certificates) {
    var files = certificates.ip("127.0.0.1");
    return CompanionTls.builder()
        .identity(files.certificate(), files.key())
        .clientCa(certificates.ca())
        .build();
  }
}
