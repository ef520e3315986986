package dev.rondo.etcd.integration.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Wiretap;
import dev.rondo.etcd.testing.dns.DnsRecords;
import dev.rondo.etcd.testing.dns.DnsServer;
import dev.rondo.etcd.wire.AuthGrpc;
import dev.rondo.etcd.wire.AuthenticateResponse;
import dev.rondo.etcd.wire.ClusterGrpc;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import dev.rondo.etcd.wire.Member;
import dev.rondo.etcd.wire.MemberListResponse;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.StatusResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests what the leader's advertised URL receives if a promotion has to go to the leader. */
@Timeout(60)
class AdvertisedLeaderTest {
  private static final long CLUSTER = 0xc1;
  private static final long FOLLOWER = 1;
  private static final long LEADER = 2;
  private static final String PASSWORD = "the-password";

  @AutoClose private final Certificates certificates = Certificates.create();
  @AutoClose private final ScriptedServer leader = member(ScriptedServer.start(), CLUSTER, LEADER);
  @AutoClose private final Wiretap wire = Wiretap.before(leader.port());

  private static ScriptedServer member(ScriptedServer server, long clusterId, long id) {
    var header = ResponseHeader.newBuilder().setClusterId(clusterId).setMemberId(id).build();
    var status = StatusResponse.newBuilder().setHeader(header).setLeader(LEADER);
    server.on(
        MaintenanceGrpc.getStatusMethod(),
        (request, call) -> call.reply(status.clone().setVersion("3.5.16").build()));
    server.on(
        AuthGrpc.getAuthenticateMethod(),
        (login, call) -> call.reply(AuthenticateResponse.newBuilder().setToken("t").build()));
    return server;
  }

  private static ScriptedServer follower(ScriptedServer server, String leaderUrl) {
    MemberListResponse list =
        MemberListResponse.newBuilder()
            .addMembers(Member.newBuilder().setID(FOLLOWER).setName("follower"))
            .addMembers(
                Member.newBuilder().setID(LEADER).setName("leader").addClientURLs(leaderUrl))
            .build();
    server.on(ClusterGrpc.getMemberListMethod(), (request, call) -> call.reply(list));
    return member(server, CLUSTER, FOLLOWER);
  }

  private EtcdException assertPromotionIsNotSent(
      ConnectionBuilder<Etcd> builder, ScriptedServer follower) {
    try (Etcd etcd = builder.user("root", PASSWORD).build()) {
      var failure =
          catchThrowableOfType(EtcdException.class, () -> etcd.cluster().promote(MemberId.of(3)));

      assertThat(failure.code()).as(failure.toString()).isEqualTo(Code.FAILED_PRECONDITION);
      assertThat(follower.received(ClusterGrpc.getMemberPromoteMethod())).isEmpty();
      assertThat(leader.received(ClusterGrpc.getMemberPromoteMethod())).isEmpty();
      return failure;
    }
  }

  @Test
  void aTlsClientSendsNothingToAnHttpUrl() {
    try (ScriptedServer follower =
        follower(
            ScriptedServer.builder().tls(certificates.ip("127.0.0.1")).start(),
            "http://127.0.0.1:" + wire.port())) {
      Tls tls = Tls.builder().trust(certificates.ca()).build();

      assertPromotionIsNotSent(Etcd.builder().endpoints(follower.endpoint()).tls(tls), follower);

      assertThat(wire.sent()).isEmpty();
    }
  }

  @Test
  void aLoopbackClientWithoutASchemeSendsNothingToARemoteUrl() {
    try (DnsServer dns = DnsServer.start(new DnsRecords().host("etcd.test", "127.0.0.1"));
        ScriptedServer follower =
            follower(ScriptedServer.start(), "http://etcd.test:" + wire.port())) {
      var builder =
          Etcd.builder().endpoints("127.0.0.1:" + follower.port()).dnsServers(dns.address());

      EtcdException failure = assertPromotionIsNotSent(builder, follower);

      assertThat(wire.sent()).isEmpty();
      assertThat(failure).rootCause().hasMessageContaining("in plaintext to etcd.test");
    }
  }

  @Test
  void aMemberOfAnotherClusterWithTheLeadersIdReceivesNoPassword() {
    member(leader, 0xdead, LEADER);
    try (ScriptedServer follower =
        follower(ScriptedServer.start(), "http://127.0.0.1:" + wire.port())) {
      assertPromotionIsNotSent(Etcd.builder().endpoints(follower.endpoint()), follower);

      assertThat(wire.sent()).isNotEmpty().doesNotContain(PASSWORD);
    }
  }
}
