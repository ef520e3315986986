package dev.rondo.etcd.integration.jetcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.jetcd.settings.BuilderSettings;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.Patience;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.dns.DnsRecords;
import dev.rondo.etcd.testing.dns.DnsServer;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the settings of jetcd's builder that need a cluster to show that they work. */
@Timeout(120)
class JetcdSettingsTest {
  private static final ByteSequence TEXT = ByteSequence.from("s3cret", UTF_8);

  @RegisterExtension final CapturedLog log = new CapturedLog();

  /** Returns what jetcd's client has logged, and not connections of other tests. */
  private Stream<String> lines() {
    return log.text().lines().filter(line -> line.contains(Client.class.getName()));
  }

  @Test
  void srvRecordsOfAnyNameAreFollowed() {
    String name = "_client._tcp.etcd.test";
    try (EtcdCluster cluster = EtcdBackend.any().cluster().start();
        DnsServer dns =
            DnsServer.start(
                new DnsRecords()
                    .host("m0.etcd.test", "127.0.0.1")
                    .service(
                        name,
                        0,
                        0,
                        URI.create(cluster.endpoints().get(0)).getPort(),
                        "m0.etcd.test"))) {
      for (ClientBuilder builder :
          List.of(
              Client.builder().target("dns+srv:///" + name),
              Client.builder().endpoints(name).discovery(true),
              Client.builder().endpoints("srv://" + name))) {
        try (Connection connection =
            BuilderSettings.convert(builder).dnsServers(dns.address()).build()) {
          assertThat(KvClient.over(connection).get("missing")).isEmpty();
        }
      }
    }
    assertThat(lines()).isEmpty();
  }

  @Test
  void anSrvTargetOutsideTheDomainNeedsAnAuthority() throws Exception {
    String name = "_client._tcp.etcd.test";
    String stranger = "stranger.test";
    try (Certificates certificates = Certificates.create();
        ScriptedServer server = ScriptedServer.builder().tls(certificates.dns(stranger)).start();
        DnsServer dns =
            DnsServer.start(
                new DnsRecords()
                    .host(stranger, "127.0.0.1")
                    .service(name, 0, 0, server.port(), stranger))) {
      ClientBuilder builder =
          Client.builder()
              .target("dns+srv:///" + name)
              .user(TEXT)
              .password(TEXT)
              .sslContext(tls -> tls.trustManager(certificates.ca().toFile()));

      try (Connection connection =
          BuilderSettings.convert(builder).dnsServers(dns.address()).build()) {
        assertThatThrownBy(() -> KvClient.over(connection).get("key"))
            .hasMessageContaining("outside the domain etcd.test");
      }
      assertThat(server.calls()).isEmpty();
      try (Connection connection =
          BuilderSettings.convert(builder.authority(stranger)).dnsServers(dns.address()).build()) {
        connection.awaitReady(Patience.PATIENCE);
      }
    }
  }

  @Test
  void theAuthorityIsTheNameInTheCertificate() throws Exception {
    try (Certificates certificates = Certificates.create();
        EtcdCluster cluster =
            EtcdBackend.any()
                .cluster()
                .tls(certificates)
                .certificate(0, certificates.dns("etcd.test"))
                .start()) {
      ClientBuilder builder =
          Client.builder()
              .endpoints(cluster.endpoints().get(0))
              .sslContext(tls -> tls.trustManager(certificates.ca().toFile()));
      try (Client named = builder.copy().authority("etcd.test:2379").build();
          Client unnamed = builder.build()) {
        assertThat(
                named
                    .getMaintenanceClient()
                    .statusMember(cluster.endpoints().get(0))
                    .get()
                    .getLeader())
            .isNotZero();
        assertThatThrownBy(unnamed.getKVClient().get(TEXT)::get)
            .hasMessageContaining("UNAVAILABLE")
            .hasMessageContaining("certificate");
      }
    }
  }

  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
  void authHeadersAndAuthInterceptorsApplyOnlyToLogins(EtcdBackend backend) throws Exception {
    SentHeaders all = new SentHeaders();
    SentHeaders logins = new SentHeaders();
    try (Guarded guarded = Guarded.start(backend);
        Client client =
            Client.builder()
                .endpoints(guarded.cluster.endpoints().get(0))
                .user(ByteSequence.from(Guarded.ROOT, UTF_8))
                .password(ByteSequence.from(Guarded.ROOT_PASSWORD, UTF_8))
                .header("always", "1")
                .authHeader("login", "1")
                .interceptor(all)
                .authInterceptors(logins)
                .build()) {
      client.getKVClient().get(TEXT).get();
    }

    assertThat(all.byMethod.get("Range").keys()).contains("always").doesNotContain("login");
    assertThat(all.byMethod.get("Authenticate").keys()).contains("always", "login");
    assertThat(logins.byMethod).containsOnlyKeys("Authenticate");
  }

  private static final class SentHeaders implements ClientInterceptor {
    private final Map<String, Metadata> byMethod = new ConcurrentHashMap<>();

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        @Override
        public void start(Listener<R> listener, Metadata headers) {
          byMethod.put(method.getBareMethodName(), headers);
          super.start(listener, headers);
        }
      };
    }
  }
}
