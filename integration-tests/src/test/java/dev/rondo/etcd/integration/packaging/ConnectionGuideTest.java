package dev.rondo.etcd.integration.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.MemberSync;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.balancer.grpc.NettySslContext;
import dev.rondo.etcd.cluster.auth.Permission;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.CompanionTls;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.testing.CertificateFiles;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.Ports;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.OutsideProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the snippets of the guide that configure how the client connects to the members. */
@Timeout(60)
class ConnectionGuideTest {
  private final List<Object> shown = new CopyOnWriteArrayList<>();

  @Test
  void aClientWritesOnceItIsReady() {
    try (CompanionCluster cluster = CompanionCluster.builder().start()) {
      List<String> endpoints = cluster.endpoints();

      try (Etcd etcd = Etcd.builder().endpoints(endpoints).build()) {
        etcd.awaitReady(Duration.ofSeconds(10)); // optional, because calls wait anyway
        etcd.kv().put("orders/17", "paid");
      }

      assertOrderIsPaid(endpoints);
    }
  }

  @Test
  void aClientTakesItsEndpointsFromTheEnvironment() throws Exception {
    try (CompanionCluster cluster = CompanionCluster.builder().start()) {
      String variable = "ETCDCTL_ENDPOINTS=" + cluster.endpoints().get(0);

      ProgramResult result =
          JavaProgram.run(
              JavaProgram.LIMIT,
              List.of("env", "-i", variable),
              JavaProgram.arguments(EnvironmentSample.class, List.of()));

      assertThat(result.code()).as(result.output()).isZero();
      assertOrderIsPaid(cluster.endpoints());
    }
  }

  /** Needs a process of its own, because Java cannot change its environment. */
  static final class EnvironmentSample {
    private EnvironmentSample() {}

    public static void main(String[] arguments) {
      try (Etcd etcd = Etcd.builder().fromEnvironment().build()) {
        etcd.kv().put("orders/17", "paid");
      }
    }
  }

  @Test
  void aClientWritesWithAnotherPickPolicy() {
    try (CompanionCluster cluster = CompanionCluster.builder().members(3).start()) {
      List<String> endpoints = cluster.endpoints();

      try (Etcd etcd =
          Etcd.builder().endpoints(endpoints).policy(PickPolicy.LEADER_FIRST).build()) {
        etcd.kv().put("orders/17", "paid");
      }

      assertOrderIsPaid(endpoints);
    }
  }

  @Test
  void aClientWritesWithALongerProbeTimeout() {
    try (CompanionCluster cluster = CompanionCluster.builder().start()) {
      List<String> endpoints = cluster.endpoints();

      Etcd etcd =
          Etcd.builder()
              .endpoints(endpoints)
              .liveness(Duration.ofMillis(100), Duration.ofSeconds(4))
              .build();
      try (etcd) {
        etcd.kv().put("orders/17", "paid");
      }

      assertOrderIsPaid(endpoints);
    }
  }

  private static void assertOrderIsPaid(List<String> endpoints) {
    try (Etcd etcd = Etcd.builder().endpoints(endpoints).build()) {
      assertThat(etcd.kv().get("orders/17").orElseThrow().value().utf8()).isEqualTo("paid");
    }
  }

  @Test
  @SuppressWarnings("try") // the snippet only keeps its watch open
  void aClientOfThreeMembersReadsItsExactlyOnceWrite() {
    try (CompanionCluster cluster = CompanionCluster.builder().members(3).start()) {
      List<String> endpoints = cluster.endpoints();

      try (Etcd etcd = Etcd.builder().endpoints(endpoints).exactlyOnce().build();
          Watch orders =
              etcd.kv().watch(KeyRange.prefix("orders/"), batch -> show(batch.events()))) {
        etcd.kv().put("orders/17", "paid");
        show(etcd.kv().get("orders/17"));
      }

      assertThat(shown)
          .filteredOn(Optional.class::isInstance)
          .singleElement()
          .isNotEqualTo(Optional.empty());
    }
  }

  private void show(Object what) {
    shown.add(what);
  }

  @Test
  void aClientWithoutACertificateConnectsOnceItsTlsIsReplaced() throws IOException {
    try (Certificates certificates = Certificates.create()) {
      Path ca = certificates.ca();
      CertificateFiles member = certificates.member(0);
      CertificateFiles client = certificates.client();
      CompanionTls tls =
          CompanionTls.builder().identity(member.certificate(), member.key()).clientCa(ca).build();
      try (CompanionCluster cluster = CompanionCluster.builder().tls(tls).start()) {
        connect(
            Etcd.builder().endpoints(cluster.endpoints()), ca, client.certificate(), client.key());
      }
    }
  }

  @Test
  void aClientConnectsWithCertificatesFromText() throws IOException {
    try (Certificates certificates = Certificates.create();
        var cluster = EtcdBackend.any().cluster().tls(certificates).clientAuth().start()) {
      String caPem = Files.readString(certificates.ca());
      String certificatePem = Files.readString(certificates.client().certificate());
      String keyPem = Files.readString(certificates.client().key());

      Tls tls = Tls.builder().trustPem(caPem).identityPem(certificatePem, keyPem).build();

      try (Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).tls(tls).build()) {
        assertThat(etcd.kv().get("orders/17")).isEmpty();
      }
    }
  }

  private static void connect(
      ConnectionBuilder<Etcd> builder, Path ca, Path certificate, Path privateKey)
      throws IOException {
    SslContext context = GrpcSslContexts.forClient().trustManager(ca.toFile()).build();
    builder.tls(Tls.builder().nettyContext(NettySslContext.of(context)).build());

    try (Etcd etcd = builder.build()) {
      Tls renewed = Tls.builder().trust(ca).identity(certificate, privateKey).build();
      etcd.connection().replaceTls(renewed);

      etcd.awaitReady(Duration.ofSeconds(20));
      assertThat(etcd.kv().get("orders/17")).isEmpty();
    }
  }

  @Test
  void aClientUsesTheTranslationsOfAdvertisedUrls() {
    String advertised = "http://inside.invalid:2379";
    try (CompanionCluster cluster =
        CompanionCluster.builder()
            .member(0, member -> member.advertiseAll(List.of(advertised)))
            .start()) {
      List<String> endpoints = cluster.endpoints();
      String outside = "http://localhost:" + URI.create(endpoints.get(0)).getPort();
      Map<String, String> translation = Map.of(advertised, outside);

      MemberSync throughNat =
          MemberSync.builder().mapping(url -> Optional.ofNullable(translation.get(url))).build();
      Etcd etcd = Etcd.builder().endpoints(endpoints).followMembers(throughNat).build();

      try (etcd) {
        await()
            .untilAsserted(
                () ->
                    assertThat(etcd.connection().endpoints())
                        .map(EndpointStatus::endpoint)
                        .containsExactly(Endpoint.parse(outside)));
        assertThat(etcd.kv().get("orders/17")).isEmpty();
      }
    }
  }

  @Test
  void aClientConnectsThroughAnHttpProxy(@TempDir Path folder) throws IOException {
    Path tinyproxy = Path.of(OutsideProgram.TINYPROXY.require());
    int port = Ports.take();
    Path settings =
        Files.write(folder.resolve("settings"), List.of("Listen 127.0.0.1", "Port " + port));
    Path log = folder.resolve("log");
    Process proxy =
        new ProcessBuilder(tinyproxy.toString(), "-d", "-c", settings.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try (CompanionCluster cluster = CompanionCluster.builder().start()) {
      List<String> endpoints = cluster.endpoints();
      String proxyUrl = "http://127.0.0.1:" + port;

      Etcd etcd = Etcd.builder().endpoints(endpoints).httpProxy(proxyUrl).build();

      try (etcd) {
        etcd.awaitReady(Duration.ofSeconds(20));
        assertThat(etcd.kv().get("orders/17")).isEmpty();
        assertThat(log)
            .content()
            .contains("CONNECT " + URI.create(endpoints.get(0)).getAuthority());
      }
    } finally {
      proxy.destroyForcibly().onExit().join();
      Ports.release(port);
    }
  }

  @Test
  void aNewUserLogsInAndMayWriteOnlyItsKeys() {
    char[] password = "sesame".toCharArray();
    try (Guarded guarded = Guarded.start(EtcdBackend.real().get(0))) {
      List<String> endpoints = guarded.cluster.endpoints();
      try (Etcd root = guarded.root()) {
        addUser(root, password);
      }

      Etcd etcd = Etcd.builder().endpoints(endpoints).user("shop", password).build();

      try (etcd) {
        etcd.kv().put("orders/17", "paid");
        assertThatThrownBy(() -> etcd.kv().put("prices/17", "0"))
            .isInstanceOfSatisfying(
                EtcdException.class, e -> assertThat(e.code()).isEqualTo(Code.PERMISSION_DENIED));
      }
    }
  }

  private static void addUser(Etcd etcd, char[] password) {
    etcd.auth().addRole("orders");
    etcd.auth().grantPermission("orders", Permission.readWrite(KeyRange.prefix("orders/")));
    etcd.auth().addUser("shop", password);
    etcd.auth().grantRole("shop", "orders");
  }
}
