package dev.rondo.etcd.integration.etcdctl;

import static dev.rondo.etcd.integration.etcdctl.EnvironmentComparison.KEY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.testing.CertificateFiles;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.MissingPrerequisite;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.program.JavaProgram;
import dev.rondo.etcd.testing.program.OutsideProgram;
import dev.rondo.etcd.testing.program.ProgramResult;
import dev.rondo.etcd.testing.run.FullRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Compares {@code fromEnvironment} with etcdctl on real etcd. Every case here must have valid
 * endpoints, because etcdctl would otherwise contact the machine's own etcd. Cases with the default
 * endpoint or with DNS belong in {@link IsolatedEnvironmentProgram}.
 */
class EnvironmentTest {
  private static final String SET_UP =
      "\"$0\" link set lo up && \"$0\" address add 192.0.2.1/32 dev lo"
          + " && \"$1\" --bind \"$2\" /etc/resolv.conf && shift 2 && exec \"$@\"";

  @AutoClose private static final Certificates CERTIFICATES = Certificates.create();
  @AutoClose private static EtcdCluster plain;
  @AutoClose private static EtcdCluster tls;
  @AutoClose private static EtcdCluster mutual;
  @AutoClose private static EtcdCluster guarded;
  private static EnvironmentComparison comparison;

  @BeforeAll
  static void start() {
    EtcdBackend backend = EtcdBackend.processes().get(0);
    CertificateFiles client = CERTIFICATES.client();
    plain = backend.cluster().start();
    tls = backend.cluster().tls(CERTIFICATES).start();
    mutual = backend.cluster().tls(CERTIFICATES).clientAuth().start();
    guarded = backend.cluster().flag("--bcrypt-cost=4").start();
    plain.etcdctl("put", KEY, "plain");
    tls.etcdctl("put", KEY, "tls");
    mutual.etcdctl("put", KEY, "mutual");
    guarded.etcdctl("put", KEY, "guarded");
    try (Etcd etcd = Etcd.builder().endpoints(guarded.endpoints()).build()) {
      etcd.auth().addRole("root");
      Map.of("root", "secret", "colons", "a:b:", "spaces", " a b ", "system:app", "secret")
          .forEach(
              (user, password) -> {
                etcd.auth().addUser(user, password);
                etcd.auth().grantRole(user, "root");
              });
      etcd.auth().enable();
    }
    comparison =
        new EnvironmentComparison(
            backend.etcdctl().program(),
            Map.of(
                "plain", address(plain),
                "tls", address(tls),
                "mutual", address(mutual),
                "guarded", address(guarded),
                "ca", CERTIFICATES.ca().toString(),
                "foreign", CERTIFICATES.foreignCa().toString(),
                "cert", client.certificate().toString(),
                "key", client.key().toString()));
  }

  @Test
  void errorsNameTheVariableToCorrect() {
    String ca = CERTIFICATES.ca().toString();

    assertCallFails(tls, Map.of(), "CA certificate to ETCDCTL_CACERT");
    assertCallFails(mutual, Map.of("ETCDCTL_CACERT", ca), "to ETCDCTL_CERT and ETCDCTL_KEY");
    assertCallFails(guarded, Map.of("ETCDCTL_USER", "root:wrong"), "given to ETCDCTL_USER");
  }

  private static void assertCallFails(
      EtcdCluster cluster, Map<String, String> variables, String advice) {
    try (Etcd etcd =
        Etcd.builder().endpoints(cluster.endpoints()).fromEnvironment(variables).build()) {
      assertThatThrownBy(() -> etcd.kv().get(KEY)).hasMessageContaining(advice);
    }
  }

  private static String address(EtcdCluster cluster) {
    return cluster.endpoints().get(0).replaceFirst(".*//", "");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ENDPOINTS=$plain                                                   | plain   | same
          ENDPOINTS=http://$plain                                            | plain   | same
          ENDPOINTS= http://$plain/ & API=3                                  | plain   | same
          ENDPOINTS=$plain & CACERT= & CERT= & KEY= & USER= & DISCOVERY_SRV= | plain   | same
          ENDPOINTS=$plain & INSECURE_TRANSPORT=true                         | plain   | same
          ENDPOINTS=$plain & INSECURE_SKIP_TLS_VERIFY=0                      | plain   | same
          ENDPOINTS=$plain & INSECURE_DISCOVERY=false & DISCOVERY_SRV_NAME=a | plain   | same
          ENDPOINTS=$plain & PASSWORD=secret & KEEPALIVE_TIME=20s            | plain   | same
          ENDPOINTS=$plain & USER=root:secret                                | plain   | same
          ENDPOINTS=$plain & INSECURE_TRANSPORT=F                            | fails   | same
          ENDPOINTS=$plain & CACERT=$ca                                      | fails   | same
          ENDPOINTS=$tls & CACERT=$ca                                        | tls     | same
          ENDPOINTS=$tls & CACERT=$ca & INSECURE_TRANSPORT=true              | tls     | same
          ENDPOINTS=https://$tls & CACERT=$ca                                | tls     | same
          ENDPOINTS=$plain, $tls & CACERT=$ca                                | tls     | same
          ENDPOINTS=https://$tls                                             | fails   | same
          ENDPOINTS=https://$tls & CACERT=$foreign                           | fails   | same
          ENDPOINTS=$mutual & CACERT=$ca & CERT=$cert & KEY=$key             | mutual  | same
          ENDPOINTS=$mutual & CACERT=$ca                                     | fails   | same
          ENDPOINTS=$guarded & USER=root:secret                              | guarded | same
          ENDPOINTS=$guarded & USER=root:secret & PASSWORD=                  | guarded | same
          ENDPOINTS=$guarded & USER=root & PASSWORD=secret                   | guarded | same
          ENDPOINTS=$guarded & USER=colons:a:b:                              | guarded | same
          ENDPOINTS=$guarded & USER=colons & PASSWORD=a:b:                   | guarded | same
          USER=spaces: a b  & ENDPOINTS=$guarded                             | guarded | same
          ENDPOINTS=$guarded & USER=root:wrong                               | fails   | same
          ENDPOINTS=$guarded & PASSWORD=secret                               | fails   | same
          """)
  void agreesWithEtcdctl(String assignments, String ofEtcdctl, String ofRondo) {
    comparison.check(assignments, ofEtcdctl, ofRondo);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ENDPOINTS=http://$plain & CACERT=$ca                   | plain   | CACERT
          ENDPOINTS=http://$plain & INSECURE_TRANSPORT=false     | plain   | INSECURE_TRANSPORT
          ENDPOINTS=http://$plain,https://$tls                   | plain   | ENDPOINTS
          ENDPOINTS=$plain,$plain                                | plain   | ENDPOINTS
          ENDPOINTS=$tls & CACERT=$foreign & INSECURE_SKIP_TLS_VERIFY=true | tls     | INSECURE_SKIP_TLS_VERIFY
          ENDPOINTS=$plain & INSECURE_SKIP_TLS_VERIFY=yes        | plain   | INSECURE_SKIP_TLS_VERIFY
          ENDPOINTS=$plain & INSECURE_TRANSPORT=tRUE             | fails   | INSECURE_TRANSPORT
          ENDPOINTS=$mutual & CACERT=$ca & CERT=$cert            | fails   | KEY
          ENDPOINTS=$mutual & CACERT=$ca & KEY=$key              | fails   | CERT
          ENDPOINTS=$mutual & CACERT=$ca & CERT=$ca & KEY=$key   | fails   | KEY
          ENDPOINTS=$tls & CACERT=$ca.missing                    | fails   | CACERT
          ENDPOINTS=$guarded & USER=root                         | fails   | USER
          ENDPOINTS=$plain & USER=root:                          | plain   | USER
          ENDPOINTS=$guarded & USER=system:app & PASSWORD=secret | guarded | USER
          ENDPOINTS=$plain & DIAL_TIMEOUT=0                      | plain   | DIAL_TIMEOUT
          ENDPOINTS=$plain & DIAL_TIMEOUT=5                      | plain   | DIAL_TIMEOUT
          """)
  void rejectsByNameWhatIsMalformedOrUnsafe(String assignments, String ofEtcdctl, String name) {
    comparison.check(assignments, ofEtcdctl, "rejects ETCDCTL_" + name);
  }

  @ParameterizedTest
  @CsvSource({
    "90s, 1m30s, PT90S",
    "1h30m, 1h30m0s, PT1H30M",
    "+.5m, 30s, PT30S",
    "40.s500ms, 40.5s, PT40.5S",
    "30s2000us1m, 1m30.002s, PT90.002S"
  })
  void readsDurationsAsEtcdctlDoes(String text, String ofEtcdctl, Duration ofRondo) {
    Map<String, String> variables =
        comparison.variables("ENDPOINTS=$plain & COMMAND_TIMEOUT=" + text, false);

    assertThat(comparison.runEtcdctl(variables, "--debug").complaints())
        .contains("ETCDCTL_COMMAND_TIMEOUT=" + ofEtcdctl + "\n");
    try (Etcd etcd = Etcd.builder().fromEnvironment(variables).build()) {
      assertThat(etcd.kv().settings().timeout()).isEqualTo(ofRondo);
    }
  }

  @Test
  void laterCallsOverrideTheEndpointsAndTheCertificates() {
    Map<String, String> variables =
        comparison.variables("ENDPOINTS=$plain & CACERT=$foreign", false);

    try (Etcd etcd =
        Etcd.builder()
            .fromEnvironment(variables)
            .endpoints(address(tls))
            .tls(Tls.builder().trust(CERTIFICATES.ca()).build())
            .build()) {
      assertThat(etcd.kv().get(KEY).orElseThrow().value().utf8()).isEqualTo("tls");
    }
  }

  @Test
  @FullRun.Scenarios
  void agreesOnTheDefaultEndpointAndOnDiscoveryInANetworkOfItsOwn(@TempDir Path folder)
      throws Exception {
    MissingPrerequisite.assumeRootOnLinux();
    Path config = Files.writeString(folder.resolve("resolv.conf"), "nameserver 127.0.0.1\n");
    List<String> isolated =
        List.of(
            OutsideProgram.UNSHARE.require(),
            "--net",
            "--pid",
            "--kill-child", // the servers end with the program
            "--mount-proc",
            "sh",
            "-c",
            SET_UP,
            OutsideProgram.IP.require(),
            OutsideProgram.MOUNT.require(),
            config.toString());
    List<String> arguments =
        List.of(
            folder.toString(),
            plain.executable().orElseThrow().toString(),
            comparison.etcdctl().toString(),
            OutsideProgram.DNSMASQ.require());

    ProgramResult result =
        JavaProgram.run(
            Duration.ofMinutes(3),
            isolated,
            JavaProgram.arguments(IsolatedEnvironmentProgram.class, arguments));

    assertThat(result.code()).as(result.output()).isZero();
  }
}
