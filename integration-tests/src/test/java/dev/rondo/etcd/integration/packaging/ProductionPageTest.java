package dev.rondo.etcd.integration.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.ManualPage;
import dev.rondo.etcd.testing.Patience;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.front.DnsName;
import dev.rondo.etcd.testing.front.Front;
import dev.rondo.etcd.testing.front.Haproxy;
import dev.rondo.etcd.testing.program.OutsideProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import dev.rondo.etcd.testing.run.CiOnly;
import java.lang.invoke.MethodHandles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs each builder of the production checklist on real etcd, as the user that the {@code etcdctl}
 * commands of the authentication page create. Only the addresses and the file names are replaced.
 */
@CiOnly
@Timeout(180)
class ProductionPageTest {
  private static final ManualPage PAGE = new ManualPage(Path.of("../docs/production.md"));

  private static final ManualPage AUTHENTICATION =
      new ManualPage(Path.of("../docs/guide/authentication.md"));

  // Each of these host names identifies one sample.
  private static final String MEMBER = "etcd-1";
  private static final String SERVICE = "etcd-headless";
  private static final String BALANCER = "etcd.internal";

  private static final String CLASS =
      """
      package dev.rondo.etcd.integration.packaging;
      %s
      class %s {
        static Etcd connect(java.util.function.UnaryOperator<dev.rondo.etcd.balancer.ConnectionBuilder<Etcd>> addresses) {
          %s
          return client;
        }
      }
      """;

  @TempDir private Path folder;
  private Certificates certificates;
  private Guarded guarded;
  private Path password;

  /** Returns whether one of the tests below runs this example. */
  static boolean runs(DocumentedExample example) {
    return Stream.of(MEMBER, SERVICE, BALANCER)
        .anyMatch(host -> PAGE.block("java", host).equals(example.code()));
  }

  @BeforeEach
  void startAClusterWithTheServicesUser() throws Exception {
    OutsideProgram.ETCDCTL.require();
    certificates = Certificates.forOneAddress();
    guarded =
        Guarded.guard(
            Guarded.unguarded(EtcdBackend.real().get(0).cluster().members(3).tls(certificates)),
            Tls.builder().trust(certificates.ca()).build());
    password = Files.writeString(folder.resolve("password"), "sesame\n");

    var shell = new ProcessBuilder("sh", "-ec", AUTHENTICATION.block("sh", "role add"));
    shell
        .environment()
        .putAll(
            Map.of(
                "ETCDCTL_ENDPOINTS",
                String.join(",", guarded.cluster.endpoints()),
                "ETCDCTL_CACERT",
                certificates.ca().toString(),
                "ETCDCTL_USER",
                Guarded.ROOT + ":" + Guarded.ROOT_PASSWORD,
                "ETCDCTL_COMMAND_TIMEOUT",
                "30s",
                "ETCDCTL_DIAL_TIMEOUT",
                "30s",
                "PASSWORD_FILE",
                password.toString()));
    ProgramResult result = ProgramResult.of(shell, Duration.ofMinutes(1));
    assertThat(result.code()).as(result.output()).isZero();
  }

  @AfterEach
  void stopTheCluster() {
    Stream.ofNullable(guarded).forEach(Guarded::close);
    Stream.ofNullable(certificates).forEach(Certificates::close);
  }

  @Test
  void theBuilderForAListOfMembersWorks() throws Exception {
    assertWorks(connect(MEMBER, builder -> builder.endpoints(guarded.cluster.endpoints())));
  }

  @Test
  void theBuilderForKubernetesWorksWithAHeadlessService() throws Exception {
    try (Front service = DnsName.start(guarded.cluster)) {
      var dns = service.dnsServer().orElseThrow();
      assertWorks(
          connect(SERVICE, builder -> builder.endpoints(service.endpoint()).dnsServers(dns)));
    }
  }

  @Test
  void theBuilderForALoadBalancerWorksBehindHaproxy() throws Exception {
    try (Front balancer = Haproxy.start(guarded.cluster)) {
      assertWorks(connect(BALANCER, builder -> builder.endpoints(balancer.endpoint())));
    }
  }

  private void assertWorks(Etcd client) {
    try (client;
        HeldLock held = client.coordination().lock("locks/orders").acquire(Patience.PATIENCE)) {
      held.kv().put("orders/17", "open");
      guarded.cluster.awaitLeader().kill();
      held.kv().put("orders/17", "paid");

      assertThat(client.kv().get("orders/17").orElseThrow().value().utf8()).isEqualTo("paid");
      assertThatThrownBy(() -> client.kv().put("prices/17", "0"))
          .isInstanceOfSatisfying(
              EtcdException.class, e -> assertThat(e.code()).isEqualTo(Code.PERMISSION_DENIED));
    }
  }

  /** Runs the sample that mentions {@code host}. */
  private Etcd connect(String host, UnaryOperator<ConnectionBuilder<Etcd>> addresses)
      throws Exception {
    String sample =
        PAGE.block("java", host)
            .replaceFirst(
                "Etcd.builder\\(\\)\\s+.endpoints\\(.*\\)", "addresses.apply(Etcd.builder())")
            .replace("/run/secrets/etcd-ca.pem", certificates.ca().toString())
            .replace("/run/secrets/etcd-password", password.toString());
    assertThat(sample).doesNotContain("://");
    String name = "BuilderFor_" + host.replaceAll("\\W", "");
    PAGE.compile(CLASS.formatted(PAGE.block("java", "import "), name, sample), name, folder);

    Path classFile =
        folder.resolve(getClass().getPackageName().replace('.', '/') + "/" + name + ".class");
    Class<?> type = MethodHandles.lookup().defineClass(Files.readAllBytes(classFile));
    return (Etcd) type.getDeclaredMethod("connect", UnaryOperator.class).invoke(null, addresses);
  }
}
