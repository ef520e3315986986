package dev.rondo.etcd.jetcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.jetcd.settings.BuilderSettings;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.JdkTrustStore;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.SystemProperty;
import dev.rondo.etcd.testing.Wiretap;
import dev.rondo.etcd.testing.dns.DnsRecords;
import dev.rondo.etcd.testing.dns.DnsServer;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthenticateResponse;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.StatusResponse;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that {@code https} means TLS even if the builder has no {@code sslContext}. */
@Timeout(60)
@Slow
class HttpsTest {
  private static final String SECRET = "s3cret-sesame";
  private static final ByteSequence KEY = ScriptedMember.KEY;

  /** The start of a TLS record with a handshake message. */
  private static final String TLS_HANDSHAKE = "\026\003";

  /** The ways to give the builder an {@code https} URL. */
  enum Form {
    ENDPOINT,
    UPPER_CASE,
    AFTER_AN_HTTP_ENDPOINT,
    TARGET,
    IP_TARGET
  }

  @AutoClose private final Certificates certificates = Certificates.create();
  @AutoClose final SystemProperty trustStore = JdkTrustStore.replaceWith(certificates);
  @AutoClose private final ScriptedServer plain = answering(ScriptedServer.builder());

  @AutoClose
  private final ScriptedServer secure =
      answering(ScriptedServer.builder().tls(certificates.ip("127.0.0.1")));

  private static ScriptedServer answering(ScriptedServer.Builder builder) {
    ScriptedServer server = builder.start();
    server.on(
        AuthGrpc.getAuthenticateMethod(),
        (login, call) -> call.reply(AuthenticateResponse.newBuilder().setToken("t").build()));
    server.on(
        KVGrpc.getRangeMethod(), (get, call) -> call.reply(RangeResponse.getDefaultInstance()));
    server.on(
        MaintenanceGrpc.getStatusMethod(),
        (probe, call) -> call.reply(StatusResponse.getDefaultInstance()));
    return server;
  }

  private static ClientBuilder builder() {
    return Client.builder().user(KEY).password(ByteSequence.from(SECRET, UTF_8));
  }

  private static Client client(Form form, Wiretap wire) {
    String address = "127.0.0.1:" + wire.port();
    return (switch (form) {
          case ENDPOINT -> builder().endpoints("https://" + address);
          case UPPER_CASE -> builder().endpoints("HTTPS://" + address);
          case AFTER_AN_HTTP_ENDPOINT ->
              builder().endpoints("http://" + address, "https://" + address);
          case TARGET -> builder().target("https://" + address);
          case IP_TARGET -> builder().target("ip:///https://" + address);
        })
        .build();
  }

  private static void assertKeepsTryingTls(Wiretap wire, Future<?> call) {
    await().until(() -> call.isDone() || wire.sent().split(TLS_HANDSHAKE, -1).length > 3);
    assertThat(wire.sent()).doesNotContain(SECRET).startsWith(TLS_HANDSHAKE);
  }

  @ParameterizedTest
  @EnumSource
  void doesNotFallBackToPlaintext(Form form) {
    try (Wiretap wire = Wiretap.before(plain.port());
        Client client = client(form, wire)) {
      assertKeepsTryingTls(wire, client.getKVClient().get(KEY));
    }
    assertThat(plain.calls()).isEmpty();
  }

  @Test
  void usesTheJdkTrustStore() {
    try (Wiretap wire = Wiretap.before(secure.port());
        Client client = client(Form.ENDPOINT, wire)) {
      client.getKVClient().get(KEY).join();

      assertThat(secure.received(AuthGrpc.getAuthenticateMethod())).isNotEmpty();
      assertThat(wire.sent()).doesNotContain(SECRET);
    }
  }

  @Test
  void aMaintenanceTargetWithHttpsDoesNotInheritPlaintext() {
    try (Wiretap wire = Wiretap.before(plain.port());
        Client client = builder().endpoints(plain.endpoint()).build()) {
      assertKeepsTryingTls(
          wire, client.getMaintenanceClient().statusMember("https://127.0.0.1:" + wire.port()));
    }
  }

  @Test
  void aMaintenanceTargetWithHttpsIsReachedWithTlsFromAPlaintextClient() {
    try (Client client = builder().endpoints("http://127.0.0.1:" + secure.port()).build()) {
      client.getMaintenanceClient().statusMember("https://127.0.0.1:" + secure.port()).join();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "ip:///", "dns:///", "http://"})
  void anyOtherTargetMeansPlaintextAsInJetcd(String prefix) {
    try (DnsServer dns = DnsServer.start(new DnsRecords().host("etcd.test", "127.0.0.1"));
        Wiretap wire = Wiretap.before(plain.port());
        Connection connection =
            BuilderSettings.convert(builder().target(prefix + "etcd.test:" + wire.port()))
                .dnsServers(dns.address())
                .build()) {
      KvClient.over(connection).get("key");

      assertThat(wire.sent()).contains(SECRET);
    }
  }
}
