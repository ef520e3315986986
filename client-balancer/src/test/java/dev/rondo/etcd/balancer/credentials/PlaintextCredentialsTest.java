package dev.rondo.etcd.balancer.credentials;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.DnsSrv;
import dev.rondo.etcd.balancer.MemberSync;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.balancer.UserPassword;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.Wiretap;
import dev.rondo.etcd.testing.dns.DnsRecords;
import dev.rondo.etcd.testing.dns.DnsServer;
import dev.rondo.etcd.wire.AuthGrpc;
import dev.rondo.etcd.wire.AuthenticateResponse;
import dev.rondo.etcd.wire.ClusterGrpc;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.Member;
import dev.rondo.etcd.wire.MemberListResponse;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that credentials travel in plaintext only if the application has chosen that. The remote
 * host is a name that the test's DNS server resolves to the loopback address.
 */
@Timeout(60)
@Slow
class PlaintextCredentialsTest {
  private static final String SECRET = "s3cret-sesame";
  private static final String HOST = "etcd.test";

  enum Credentials {
    USER,
    PASSWORD_FILE,
    USER_AND_PASSWORD_FILES,
    USER_SUPPLIER,
    TOKEN,
    TOKEN_FILE,
    TOKEN_SUPPLIER
  }

  @RegisterExtension final CapturedLog log = new CapturedLog();
  @AutoClose private final ScriptedServer server = answering(ScriptedServer.start());
  @AutoClose private final Wiretap wire = Wiretap.before(server.port());
  @AutoClose private final DnsServer dns = DnsServer.start(new DnsRecords());

  private final String remote = HOST + ":" + wire.port();
  private final String loopback = "127.0.0.1:" + server.port();

  @BeforeEach
  void publishHost() {
    dns.records(
        new DnsRecords()
            .host(HOST, "127.0.0.1")
            .service("_etcd-client._tcp." + HOST, 0, 0, wire.port(), HOST));
  }

  private static ScriptedServer answering(ScriptedServer server) {
    server.on(
        AuthGrpc.getAuthenticateMethod(),
        (request, call) -> call.reply(AuthenticateResponse.newBuilder().setToken("t").build()));
    server.on(
        KVGrpc.getRangeMethod(), (request, call) -> call.reply(RangeResponse.getDefaultInstance()));
    return server;
  }

  private ConnectionBuilder<Connection> anonymous() {
    return Connection.builder().dnsServers(dns.address());
  }

  private ConnectionBuilder<Connection> withPassword() {
    return anonymous().user("shop", SECRET);
  }

  private static void get(Connection connection) {
    Blocking.await(
        Calls.over(connection)
            .call(Rpcs.Kv.GET, RangeRequest.getDefaultInstance(), response -> response));
  }

  private static void openAndGet(Supplier<Connection> opener) {
    try (Connection connection = opener.get()) {
      get(connection);
    }
  }

  @ParameterizedTest
  @EnumSource
  void rejectsCredentialsForARemoteEndpointWithoutAScheme(Credentials kind, @TempDir Path folder)
      throws IOException {
    Path file = Files.writeString(folder.resolve("secret"), SECRET);
    ConnectionBuilder<Connection> builder = anonymous().endpoints(remote);
    var unused =
        switch (kind) {
          case USER -> builder.user("shop", SECRET);
          case PASSWORD_FILE -> builder.userFrom("shop", file);
          case USER_AND_PASSWORD_FILES -> builder.userFrom(file, file);
          case USER_SUPPLIER -> builder.userFrom(() -> UserPassword.of("shop", SECRET));
          case TOKEN -> builder.token(SECRET);
          case TOKEN_FILE -> builder.tokenFrom(file);
          case TOKEN_SUPPLIER -> builder.tokenFrom(() -> SECRET);
        };

    Throwable failure = catchThrowable(() -> openAndGet(builder::build));

    assertThat(wire.sent()).doesNotContain(SECRET).isEmpty();
    assertThat(failure)
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContainingAll("would be sent in plaintext to " + remote, "https://", "http://")
        .hasMessageNotContaining(SECRET);
  }

  @Test
  void oneRemoteEndpointIsEnough() {
    assertThatIllegalStateException()
        .isThrownBy(() -> withPassword().endpoints(loopback, remote).build().close())
        .withMessageContaining("in plaintext");
  }

  @Test
  void removingTheTlsSettingsDoesNotChoosePlaintext() {
    var builder = withPassword().tls(Tls.system()).endpoints(remote).tls(null);

    assertThatIllegalStateException().isThrownBy(() -> openAndGet(builder::build));
  }

  @Test
  void aClientOfLoopbackIgnoresAMemberListWithARemoteHost() {
    try (Connection connection = followingTo(remote)) {
      await()
          .untilAsserted(
              () ->
                  assertThat(log.text())
                      .contains("ignoring the member list", "in plaintext to " + remote));
      get(connection);

      assertThat(connection.endpoints())
          .map(each -> each.endpoint().authority())
          .containsExactly(loopback);
    }
    assertThat(wire.sent()).isEmpty();
  }

  @Test
  void aClientOfLoopbackFollowsAMemberListOfLoopbackAddresses() {
    try (Connection connection = followingTo("127.0.0.1:" + wire.port())) {
      await().until(() -> connection.endpoints().get(0).endpoint().port() == wire.port());
    }
  }

  private Connection followingTo(String advertised) {
    var member = Member.newBuilder().setID(1).setName("m").addClientURLs("http://" + advertised);
    server.on(
        ClusterGrpc.getMemberListMethod(),
        (request, call) -> call.reply(MemberListResponse.newBuilder().addMembers(member).build()));
    return withPassword().endpoints(loopback).followMembers(MemberSync.DEFAULT).build();
  }

  @Test
  void aLoopbackEndpointNeedsASchemeBehindARemoteHttpProxy() {
    var builder = withPassword().endpoints(loopback).httpProxy(remote);

    assertThatIllegalStateException()
        .isThrownBy(() -> builder.build().close())
        .withMessageContaining("in plaintext to the HTTP proxy");
  }

  @Test
  void aConnectionToLoopbackRejectsRemoteEndpointsWithoutASchemeAtRunTime() {
    try (Connection connection = withPassword().endpoints(loopback).build();
        Connection other = connection.connectTo(List.of(loopback))) {
      for (Connection each : List.of(connection, other)) {
        assertThatIllegalArgumentException()
            .isThrownBy(() -> each.replaceEndpoints(List.of(remote)))
            .withMessageContaining("in plaintext to " + remote);
        assertThatIllegalArgumentException()
            .isThrownBy(() -> openAndGet(() -> each.connectTo(List.of(remote))));
        get(each);
      }
    }
    assertThat(wire.sent()).isEmpty();
  }

  @Test
  void httpChoosesPlaintextAlsoForLaterEndpoints() {
    try (Connection connection = withPassword().endpoints("http://" + loopback).build()) {
      openAndGet(() -> connection.connectTo(List.of(remote)));
      connection.replaceEndpoints(List.of(remote));
    }
    assertThat(wire.sent()).contains(SECRET);
  }

  @Test
  void httpChoosesPlaintextAtRunTime() {
    try (Connection connection = withPassword().endpoints(loopback).build()) {
      openAndGet(() -> connection.connectTo(List.of("http://" + remote)));
      connection.replaceEndpoints(List.of("http://" + remote));
      openAndGet(() -> connection.connectTo(List.of(remote)));
    }
    assertThat(wire.sent()).contains(SECRET);
  }

  @Test
  void plaintextSrvRecordsChoosePlaintext() {
    openAndGet(withPassword().discover(DnsSrv.builder(HOST).plaintext(true).build())::build);

    assertThat(wire.sent()).contains(SECRET);
  }

  @ParameterizedTest
  @ValueSource(strings = {"localhost", "127.0.0.1"})
  void aLoopbackEndpointNeedsNoScheme(String host) {
    openAndGet(withPassword().endpoints(host + ":" + server.port())::build);
  }

  @Test
  void aSocketFileNeedsNoTls(@TempDir Path folder) {
    withPassword().endpoints("unix://" + folder.resolve("etcd.sock")).build().close();
  }

  @Test
  void aRemoteEndpointNeedsNoSchemeWithoutCredentials() {
    openAndGet(anonymous().endpoints(remote)::build);
  }

  @Test
  void tlsSettingsAfterTheEndpointsEncryptThePassword() {
    try (Certificates certificates = Certificates.create();
        ScriptedServer secure =
            answering(ScriptedServer.builder().tls(certificates.dns(HOST)).start());
        Wiretap encrypted = Wiretap.before(secure.port())) {
      Tls tls = Tls.builder().trust(certificates.ca()).build();

      openAndGet(withPassword().endpoints(HOST + ":" + encrypted.port()).tls(tls)::build);

      assertThat(secure.received(AuthGrpc.getAuthenticateMethod())).isNotEmpty();
      assertThat(encrypted.sent()).isNotEmpty().doesNotContain(SECRET);
    }
  }
}
