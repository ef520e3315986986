package dev.rondo.etcd.balancer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.rondo.etcd.testing.Certificates;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests how {@code fromEnvironment} combines with other builder calls, and what its messages show.
 * No test builds a connection. {@code EnvironmentTest} compares the meaning with etcdctl.
 */
class EtcdctlVariablesTest {
  @AutoClose private static final Certificates CERTIFICATES = Certificates.create();

  private final ConnectionBuilder<Connection> builder = Connection.builder();

  private static Map<String, String> variables(String... assignments) {
    Map<String, String> variables = new HashMap<>();
    for (String assignment : assignments) {
      String[] parts = assignment.split("=", 2);
      variables.put("ETCDCTL_" + parts[0], parts[1]);
    }
    return variables;
  }

  @Test
  void usesTheDefaultEndpointOnlyIfThereIsNoOther() {
    assertThat(Connection.builder().fromEnvironment(Map.of()))
        .asString()
        .contains("endpoints=[http://127.0.0.1:2379], discovery=null, tls=null");
    assertThat(Connection.builder().endpoints("a.test").fromEnvironment(Map.of()))
        .asString()
        .contains("endpoints=[http://a.test:2379]");
    assertThat(Connection.builder().discover(DnsSrv.of("a.test")).fromEnvironment(Map.of()))
        .asString()
        .contains("endpoints=[], discovery=DnsSrv");
  }

  @Test
  void endpointsAndDiscoveryReplaceEachOtherInEitherOrder() {
    String listed = "endpoints=[http://a.test:2379], discovery=null";
    String discovered = "endpoints=[], discovery=DnsSrv[_etcd-client-ssl._tcp.b.test]";

    assertThat(builder.fromEnvironment(Map.of()).discover(DnsSrv.of("b.test")))
        .asString()
        .contains(discovered);
    assertThat(builder.fromEnvironment(variables("ENDPOINTS=a.test"))).asString().contains(listed);
    assertThat(builder.discover(null)).asString().contains(listed);
    assertThat(builder.fromEnvironment(variables("DISCOVERY_SRV=b.test")))
        .asString()
        .contains(discovered);
    assertThat(builder.endpoints("a.test")).asString().contains(listed);
  }

  @Test
  void aTokenReplacesOnlyAUserFromTheEnvironment() {
    builder.token("earlier").fromEnvironment(variables("USER=app:secret"));
    assertThat(builder).extracting("userCredentials.name").isEqualTo("the password");

    assertThat(builder.token("later")).extracting("userCredentials.name").isEqualTo("the token");

    assertThatThrownBy(() -> builder.user("app", "secret")).hasMessageContaining("be combined");
  }

  @Test
  void aTimeoutReplacesAnEarlierOneAndKeepsTheOtherCallSettings() {
    builder.exactlyOnce().connectTimeout(Duration.ofSeconds(7));

    assertThat(builder.fromEnvironment(variables("COMMAND_TIMEOUT=1500\u00B5s")))
        .extracting("connectTimeout", "calls.timeout", "calls.exactlyOnce")
        .containsExactly(Duration.ofSeconds(7), Duration.ofNanos(1_500_000), true);
    assertThat(builder.fromEnvironment(variables("DIAL_TIMEOUT=1.5s")))
        .extracting("connectTimeout")
        .isEqualTo(Duration.ofMillis(1_500));
  }

  @Test
  void neverReplacesEarlierTlsSettings() {
    builder.tls(Tls.builder().trust(CERTIFICATES.ca()).build());

    assertThatThrownBy(() -> builder.fromEnvironment(variables("INSECURE_TRANSPORT=false")))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("before tls(...)");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ENDPOINTS=https://app:hunter2@a.test      | ENDPOINTS is invalid
          ENDPOINTS=,                               | ENDPOINTS is invalid
          ENDPOINTS=unix:///a&INSECURE_TRANSPORT=0  | INSECURE_TRANSPORT asks for TLS
          DISCOVERY_SRV=app:hunter2@a.test          | DISCOVERY_SRV is invalid
          DISCOVERY_SRV=a.test&DISCOVERY_SRV_NAME=? | DISCOVERY_SRV_NAME is invalid
          INSECURE_DISCOVERY=no                     | INSECURE_DISCOVERY is invalid
          USER=hunter2                              | USER has no password
          USER=:hunter2                             | USER is invalid
          USER=app:hunter2&PASSWORD=hunter2         | USER must not contain a colon
          USER=app&PASSWORD=hunter2\uFFFD           | PASSWORD has characters that Java cannot decode
          AUTH_JWT_TOKEN=hunter2                    | AUTH_JWT_TOKEN is not supported
          DIAL_TIMEOUT=2h&ENDPOINTS=a.test          | DIAL_TIMEOUT is invalid
          COMMAND_TIMEOUT=5                         | COMMAND_TIMEOUT is invalid
          COMMAND_TIMEOUT=-5s                       | COMMAND_TIMEOUT is invalid
          COMMAND_TIMEOUT=0                         | COMMAND_TIMEOUT is invalid
          COMMAND_TIMEOUT=PT5S&USER=app:hunter2     | COMMAND_TIMEOUT is invalid
          COMMAND_TIMEOUT=99999999999999999999h     | COMMAND_TIMEOUT is invalid
          """)
  void rejectsAVariableByNameWithoutShowingASecret(String assignments, String start) {
    assertRejected(variables(assignments.split("&", -1)), start, "hunter2");
  }

  @Test
  void doesNotShowAFlagWithAPasswordAmongTheEndpoints() {
    assertRejected(
        Map.of("ETCDCTL_ENDPOINTS", "localhost:1 --user=root:hunter2"), "ENDPOINTS is", "hunter2");
  }

  @Test
  void doesNotShowAKeyThatIsGivenInPlaceOfAPath() throws IOException {
    String pem = Files.readString(CERTIFICATES.client().key());
    String certificate = "CERT=" + CERTIFICATES.client().certificate();

    for (String key : List.of(pem, Base64.getEncoder().encodeToString(pem.getBytes(UTF_8)))) {
      assertRejected(
          variables(certificate, "KEY=" + key), "KEY must be the path", key.substring(60, 80));
    }
  }

  private void assertRejected(Map<String, String> variables, String start, String secret) {
    String before = builder.toString();

    Throwable thrown = catchThrowable(() -> builder.fromEnvironment(variables));

    assertThat(thrown)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("ETCDCTL_" + start);
    var trace = new StringWriter();
    thrown.printStackTrace(new PrintWriter(trace));
    assertThat(trace.toString()).doesNotContain(secret);
    assertThat(builder).hasToString(before);
  }
}
