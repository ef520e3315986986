package dev.rondo.etcd.integration.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Wiretap;
import dev.rondo.etcd.testing.dns.DnsRecords;
import dev.rondo.etcd.testing.dns.DnsServer;
import dev.rondo.etcd.wire.AuthGrpc;
import dev.rondo.etcd.wire.AuthenticateResponse;
import dev.rondo.etcd.wire.ClusterGrpc;
import dev.rondo.etcd.wire.Member;
import dev.rondo.etcd.wire.MemberListResponse;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that the {@code http} in a member's advertised URL is not the application's choice. */
@Timeout(60)
class AdvertisedUrlTest {
  @AutoClose private final ScriptedServer server = ScriptedServer.start();
  @AutoClose private final Wiretap learner = Wiretap.before(server.port());

  @AutoClose
  private final DnsServer dns = DnsServer.start(new DnsRecords().host("etcd.test", "127.0.0.1"));

  @BeforeEach
  void listALearner() {
    Member.Builder member =
        Member.newBuilder()
            .setID(2)
            .setName("learner")
            .setIsLearner(true)
            .addClientURLs("http://etcd.test:" + learner.port());
    server.on(
        AuthGrpc.getAuthenticateMethod(),
        (login, call) -> call.reply(AuthenticateResponse.newBuilder().setToken("t").build()));
    server.on(
        ClusterGrpc.getMemberListMethod(),
        (list, call) -> call.reply(MemberListResponse.newBuilder().addMembers(member).build()));
  }

  private Throwable promoteLearner(String endpoint) {
    try (Etcd etcd =
        Etcd.builder().endpoints(endpoint).dnsServers(dns.address()).user("root", "pw").build()) {
      return catchThrowable(
          () ->
              etcd.cluster().promoteWhenInSync(new MemberId(2), Duration.ofMillis(1), event -> {}));
    }
  }

  @Test
  void aMembershipChangeDoesNotTakeCredentialsFromLoopbackToARemoteMember() {
    Throwable failure = promoteLearner("127.0.0.1:" + server.port());

    assertThat(learner.sent()).isEmpty();
    assertThat(failure).hasMessageContaining("in plaintext to etcd.test:" + learner.port());
  }

  @Test
  void aMembershipChangeSkipsAnInvalidUrlOfAMember() {
    Member.Builder member =
        Member.newBuilder()
            .setID(2)
            .setName("learner")
            .setIsLearner(true)
            .addPeerURLs("http://etcd.test:2380?a|b")
            .addClientURLs("http://etcd.test:400200")
            .addClientURLs("http://etcd.test:" + learner.port());
    server.on(
        ClusterGrpc.getMemberListMethod(),
        (list, call) -> call.reply(MemberListResponse.newBuilder().addMembers(member).build()));

    await()
        .until(
            () -> {
              assertThat(promoteLearner(server.endpoint())).isInstanceOf(EtcdException.class);
              return !learner.sent().isEmpty();
            });
  }

  @Test
  void aMembershipChangeReachesRemoteMembersIfTheApplicationHasChosenHttp() {
    await()
        .until(
            () -> {
              assertThat(promoteLearner(server.endpoint())).hasMessageNotContaining("plaintext");
              return !learner.sent().isEmpty();
            });
  }
}
