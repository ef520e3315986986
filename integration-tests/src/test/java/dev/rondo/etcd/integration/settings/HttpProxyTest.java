package dev.rondo.etcd.integration.settings;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.MisconfigurationException;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.Closing;
import dev.rondo.etcd.testing.Polling;
import dev.rondo.etcd.testing.Ports;
import dev.rondo.etcd.testing.SystemTexts;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.program.OutsideProgram;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reaches etcd through Tinyproxy. */
@Timeout(60)
class HttpProxyTest {
  private static final List<Runnable> CLOSINGS = new ArrayList<>();

  @TempDir private static Path folder;
  private static Certificates certificates;
  private static String plain;
  private static String secure;
  private static int proxyPort;
  private static int closedPort; // the proxy allows it, but nothing listens

  @RegisterExtension final CapturedLog log = new CapturedLog();

  @BeforeAll
  static void start() throws IOException {
    Path tinyproxy = Path.of(OutsideProgram.TINYPROXY.require());
    certificates = Certificates.create();
    CLOSINGS.add(certificates::close);
    plain = endpoint(EtcdBackend.any().cluster().start());
    secure = endpoint(EtcdBackend.any().cluster().tls(certificates).start());
    proxyPort = takePort();
    closedPort = takePort();
    startProxy(tinyproxy);
  }

  private static String endpoint(EtcdCluster cluster) {
    CLOSINGS.add(cluster::close);
    return cluster.endpoints().get(0);
  }

  private static int takePort() {
    int port = Ports.take();
    CLOSINGS.add(() -> Ports.release(port));
    return port;
  }

  private static void startProxy(Path program) throws IOException {
    Path settings =
        Files.write(
            folder.resolve("settings"),
            List.of(
                "Listen 127.0.0.1",
                "Port " + proxyPort,
                "BasicAuth al sesame",
                "ConnectPort " + URI.create(plain).getPort(),
                "ConnectPort " + URI.create(secure).getPort(),
                "ConnectPort " + closedPort));
    Process process =
        new ProcessBuilder(program.toString(), "-d", "-c", settings.toString())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("log").toFile())
            .start();
    CLOSINGS.add(() -> process.destroyForcibly().onExit().join());
    Polling.await("the proxy", PATIENCE, () -> logged("Accepting connections") > 0);
  }

  private static long logged(String text) throws IOException {
    return Files.readAllLines(folder.resolve("log")).stream()
        .filter(line -> line.contains(text))
        .count();
  }

  @AfterAll
  static void stop() {
    Closing.all(CLOSINGS);
  }

  private static ConnectionBuilder<Etcd> proxied(String endpoint) {
    return Etcd.builder().endpoints(endpoint).httpProxy("http://al:sesame@localhost:" + proxyPort);
  }

  private static Tls trusting() {
    return Tls.builder().trust(certificates.ca()).build();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void callsWatchesAndFurtherConnectionsUseTheProxy(boolean isSecure) throws IOException {
    String endpoint = isSecure ? secure : plain;
    String request = "CONNECT " + URI.create(endpoint).getAuthority();
    long before = logged(request);
    String large = "x".repeat(1_000_000);

    try (Etcd etcd = (isSecure ? proxied(endpoint).tls(trusting()) : proxied(endpoint)).build();
        var changes = etcd.kv().watchIterator(KeyRange.prefix("orders/"));
        Connection other = etcd.connection().connectTo(List.of(endpoint))) {
      etcd.kv().put("orders/17", large);
      other.awaitReady(PATIENCE);

      assertThat(etcd.kv().get("orders/17").orElseThrow().value().utf8()).isEqualTo(large);
      assertThat(changes.next().events()).hasSize(1);
      assertThat(logged(request)).isGreaterThanOrEqualTo(before + 2);
    }
  }

  static Stream<Arguments> mistakes() {
    String proxy = "127.0.0.1:" + proxyPort;
    String closed = "127.0.0.1:" + closedPort;
    return Stream.of(
        arguments(proxied(plain).httpProxy(proxy), "status 407; check user and password"),
        arguments(proxied(plain).httpProxy("bo:sesame@" + proxy), "check user and password"),
        arguments(proxied(plain).httpProxy(closed), SystemTexts.CONNECTION_REFUSED),
        arguments(proxied(proxy), "status 403; the proxy must allow CONNECT to port " + proxyPort),
        arguments(proxied(closed), "can reach the endpoint"),
        arguments(proxied(secure), "unable to find valid certification path"),
        arguments(
            proxied(secure.replace("127.0.0.1", "localhost")).tls(trusting()),
            "matching localhost"));
  }

  @ParameterizedTest(name = "{1}")
  @MethodSource("mistakes")
  void aFailureReportsItsCauseAndMentionsTheProxy(ConnectionBuilder<Etcd> builder, String reason) {
    try (Etcd etcd = builder.build()) {
      var failure =
          Polling.find(
              "a failure", PATIENCE, () -> etcd.connection().endpoints().get(0).lastFailure());

      assertThat(failure.reason()).contains(reason, "through the HTTP proxy");
      assertThat(failure + log.text()).doesNotContain("sesame");
    }
  }

  @Test
  void callsFailFastIfTheProxyDeniesAccess() {
    try (Etcd etcd = proxied(plain).httpProxy("127.0.0.1:" + proxyPort).build()) {
      assertThatThrownBy(() -> etcd.kv().get("k"))
          .isInstanceOf(MisconfigurationException.class)
          .hasMessageContaining("Correct httpProxy(...)");
    }
  }

  @Test
  void theProxyPropertiesOfTheJvmAreIgnored() {
    Properties before = (Properties) System.getProperties().clone();
    System.setProperty("http.nonProxyHosts", ""); // by default, loopback has no proxy
    for (String prefix : List.of("http.proxy", "https.proxy", "socksProxy")) {
      System.setProperty(prefix + "Host", "127.0.0.1");
      System.setProperty(prefix + "Port", Integer.toString(closedPort));
    }

    try (Etcd etcd = Etcd.builder().endpoints(secure).tls(trusting()).build()) {
      assertThat(etcd.kv().get("absent")).isEmpty();
    } finally {
      System.setProperties(before);
    }
  }
}
