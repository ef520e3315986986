package dev.rondo.etcd.integration.cluster;

import static dev.rondo.etcd.integration.Guarded.ROOT;
import static dev.rondo.etcd.integration.Guarded.ROOT_PASSWORD;
import static dev.rondo.etcd.integration.cluster.Replacements.LAX;
import static dev.rondo.etcd.integration.cluster.Replacements.id;
import static dev.rondo.etcd.integration.cluster.Replacements.startServer;
import static dev.rondo.etcd.integration.cluster.Replacements.starting;
import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.Assertions.contentOf;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.balancer.transport.MemberProbe;
import dev.rondo.etcd.cluster.Member;
import dev.rondo.etcd.cluster.MemberAdded;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.testing.CertificateFiles;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdClusterBuilder;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.wire.MemberListRequest;
import dev.rondo.etcd.wire.StatusRequest;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests promotions by a client whose only endpoint is a follower, on the etcd versions that forward
 * a promotion without the user's identity.
 */
@Timeout(180)
class PromotionWithAuthTest {
  private static final String AFFECTED = "3.5.16";

  /** The long election timeout keeps the leader in place if the machine stalls. */
  private static EtcdClusterBuilder twoVoters(String version) {
    return EtcdBackend.ofVersion(version)
        .cluster()
        .members(2)
        .electionTimeout(Duration.ofSeconds(3))
        .flag(LAX);
  }

  private static ConnectionBuilder<Etcd> atFollower(EtcdCluster cluster) {
    return Etcd.builder().endpoints(cluster.followers().get(0).endpoint());
  }

  private static Etcd rootAtFollower(EtcdCluster cluster) {
    return atFollower(cluster).user(ROOT, ROOT_PASSWORD).build();
  }

  private static MemberId startLearner(EtcdCluster cluster, Etcd etcd) {
    MemberAdded added = etcd.cluster().addLearner(URI.create(cluster.newPeerUrl()));
    cluster.members().forEach(EtcdMember::awaitApplied);
    startServer(cluster, added.member(), added.members()).awaitReady();
    return added.member().id();
  }

  private static <T> T onceInSync(Callable<T> promotion) {
    return await()
        .ignoreExceptionsMatching(e -> String.valueOf(e).contains("in sync with leader"))
        .until(promotion, result -> true);
  }

  private static void assertNothingWasRejectedBy(EtcdMember leader) {
    assertThat(contentOf(leader.log().toFile()).lines())
        .filteredOn(line -> line.contains("failed to promote a member"))
        .noneMatch(line -> line.contains("user name"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.4.23", AFFECTED})
  void promoteReachesTheLeaderAtItsAdvertisedUrl(String version) {
    try (Guarded guarded = Guarded.start(twoVoters(version));
        Etcd etcd = rootAtFollower(guarded.cluster)) {
      EtcdMember leader = guarded.cluster.leader();
      MemberId learner = startLearner(guarded.cluster, etcd);

      List<Member> members = onceInSync(() -> etcd.cluster().promote(learner));

      assertThat(members).hasSize(3).noneMatch(Member::isLearner);
      assertThat(etcd.connection().endpoints()).hasSize(1);
      assertNothingWasRejectedBy(leader);
    }
  }

  private final RequestCounter memberLists =
      RequestCounter.ofMessages(MemberListRequest.class::isInstance);

  @Test
  void promoteUsesTheClientsTlsSettingsAtTheLeader() {
    try (Certificates certificates = Certificates.create()) {
      CertificateFiles root = certificates.client(ROOT);
      Tls tls =
          Tls.builder().trust(certificates.ca()).identity(root.certificate(), root.key()).build();
      try (EtcdCluster cluster =
              Guarded.unguarded(twoVoters(AFFECTED).tls(certificates).clientAuth());
          Etcd etcd = atFollower(cluster).tls(tls).build()) {
        MemberId learner = startLearner(cluster, etcd);
        etcd.auth().addUser(ROOT, ROOT_PASSWORD);
        etcd.auth().grantRole(ROOT, "root");
        etcd.auth().enable();

        List<Member> members = onceInSync(() -> etcd.cluster().async().promote(learner).join());

        assertThat(members).hasSize(3).noneMatch(Member::isLearner);
      }
    }
  }

  @Test
  void replacePromotesAtTheLeader() {
    try (Guarded guarded = Guarded.start(twoVoters(AFFECTED));
        Etcd etcd = rootAtFollower(guarded.cluster)) {
      EtcdCluster cluster = guarded.cluster;
      EtcdMember leader = cluster.leader();
      URI peerUrl = URI.create(cluster.newPeerUrl());

      Member joined = etcd.cluster().replace(id(leader), peerUrl, PATIENCE, starting(cluster));

      assertThat(joined.isLearner()).isFalse();
      assertNothingWasRejectedBy(leader);
    }
  }

  @Test
  void theBridgePromotesAtTheLeader() {
    try (Guarded guarded = Guarded.start(twoVoters(AFFECTED));
        Etcd etcd = rootAtFollower(guarded.cluster);
        Client client =
            Client.builder()
                .endpoints(guarded.cluster.followers().get(0).endpoint())
                .user(ByteSequence.from(ROOT, UTF_8))
                .password(ByteSequence.from(ROOT_PASSWORD, UTF_8))
                .build()) {
      long learner = startLearner(guarded.cluster, etcd).value();

      var response = onceInSync(() -> client.getClusterClient().promoteMember(learner).join());

      assertThat(response.getMembers()).hasSize(3).noneMatch(member -> member.isLearner());
    }
  }

  @Test
  void promoteWhenInSyncFailsWithAdviceUntilTheLeaderIsReachable() {
    try (Guarded guarded = Guarded.start(twoVoters(AFFECTED).proxied());
        Etcd etcd = rootAtFollower(guarded.cluster)) {
      EtcdMember leader = guarded.cluster.leader();
      MemberId learner = startLearner(guarded.cluster, etcd);
      leader.proxy().refuse();

      var failure =
          catchThrowableOfType(
              EtcdException.class,
              () -> etcd.cluster().promoteWhenInSync(learner, PATIENCE, event -> {}));

      assertThat(failure.code()).isEqualTo(Code.FAILED_PRECONDITION);
      assertThat(failure.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
      assertThat(failure).hasMessageContaining("Add the leader to the client's endpoints");
      leader.proxy().heal();
      assertThat(etcd.cluster().promoteWhenInSync(learner, PATIENCE, event -> {}).isLearner())
          .isFalse();
      assertNothingWasRejectedBy(leader);
    }
  }

  @Test
  void aClientThatIsReplacingItsTokenDoesNotPromoteThroughAFollower() {
    HeldLogin held = new HeldLogin();
    try (Guarded guarded = Guarded.start(twoVoters(AFFECTED).proxied());
        Etcd etcd =
            atFollower(guarded.cluster)
                .user(ROOT, ROOT_PASSWORD)
                .grpc(GrpcTuning.builder().interceptor(held).interceptor(memberLists).build())
                .build()) {
      MemberId learner = startLearner(guarded.cluster, etcd);
      guarded.cluster.leader().proxy().refuse();
      var promotion = promoteUntilConnecting(etcd, learner);
      held.isArmed = true;
      await().until(held.status::isDone);

      etcd.auth().changePassword(ROOT, ROOT_PASSWORD); // invalidates the token
      var unused = etcd.kv().async().get("key");
      await().until(held.login::isDone);
      held.status.join().run();

      await().until(promotion::isDone);
      assertThatThrownBy(promotion::join)
          .hasMessageContaining("Add the leader to the client's endpoints");
    }
  }

  /**
   * Holds back the status response that follows the attempt to reach the leader, and later logins.
   */
  private static final class HeldLogin implements ClientInterceptor {
    final CompletableFuture<Runnable> status = new CompletableFuture<>();
    final CompletableFuture<Boolean> login = new CompletableFuture<>();
    volatile boolean isArmed;

    private boolean isLastStatus(String method, CallOptions options, Status end) {
      boolean isProbe = MemberProbe.of(options) != null;
      return isArmed && method.endsWith("/Status") && end.isOk() && !isProbe;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      String name = method.getFullMethodName();
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        @Override
        public void start(Listener<R> listener, Metadata headers) {
          super.start(
              new SimpleForwardingClientCallListener<>(listener) {
                @Override
                public void onClose(Status end, Metadata trailers) {
                  Runnable close = () -> super.onClose(end, trailers);
                  if (status.isDone() && name.endsWith("/Authenticate")) {
                    login.complete(true);
                  } else if (!(isLastStatus(name, options, end) && status.complete(close))) {
                    close.run();
                  }
                }
              },
              headers);
        }
      };
    }
  }

  @Test
  void closingTheClientFailsAPromotionThatWaitsForTheLeader() {
    try (Guarded guarded = Guarded.start(twoVoters(AFFECTED).proxied())) {
      EtcdMember leader = guarded.cluster.leader();
      CompletableFuture<?> promotion;
      GrpcTuning counting = GrpcTuning.builder().interceptor(memberLists).build();
      try (Etcd etcd =
          atFollower(guarded.cluster).user(ROOT, ROOT_PASSWORD).grpc(counting).build()) {
        MemberId learner = startLearner(guarded.cluster, etcd);
        leader.proxy().refuse();
        promotion = promoteUntilConnecting(etcd, learner);
      }
      leader.proxy().heal();

      assertThatThrownBy(promotion::join).hasMessageContaining("the client was closed");
    }
  }

  @Test
  void closingTheClientFailsAPromotionThatWaitsForAnElection() {
    RequestCounter steps = RequestCounter.ofMessages(StatusRequest.class::isInstance);
    try (Guarded guarded = Guarded.start(twoVoters(AFFECTED))) {
      EtcdMember leader = guarded.cluster.leader();
      Endpoint follower = Endpoint.parse(guarded.cluster.followers().get(0).endpoint());
      GrpcTuning counting = GrpcTuning.builder().interceptor(steps).build();
      CompletableFuture<?> promotion;
      try (Etcd etcd =
          atFollower(guarded.cluster).user(ROOT, ROOT_PASSWORD).grpc(counting).build()) {
        MemberId learner = startLearner(guarded.cluster, etcd);
        leader.kill();
        await()
            .ignoreExceptions()
            .until(() -> etcd.maintenance().status(follower).leader().value() == 0);
        var before = steps.count();
        promotion = etcd.cluster().with(call -> call.timeout(PATIENCE)).async().promote(learner);
        await().until(() -> steps.count() > before + 2);
      }

      await().until(promotion::isDone);
      assertThatThrownBy(promotion::join).hasMessageContaining("the client was closed");
    }
  }

  /** Starts a promotion, and returns once it is looking for the leader's advertised URL. */
  private CompletableFuture<?> promoteUntilConnecting(Etcd etcd, MemberId learner) {
    memberLists.reset();
    var promotion = etcd.cluster().with(call -> call.timeout(PATIENCE)).async().promote(learner);
    await().until(() -> memberLists.count() >= 2); // for the number of voters, and for the URL
    return promotion;
  }

  @Test
  void aFixedVersionNeedsNoConnectionToTheLeader() {
    try (Guarded guarded = Guarded.start(twoVoters("3.6.8").proxied())) {
      assertPromotesWithoutTheLeader(guarded.cluster);
    }
  }

  @Test
  void aClusterWithoutAuthenticationNeedsNoConnectionToTheLeader() {
    try (EtcdCluster cluster = twoVoters(AFFECTED).proxied().start()) {
      assertPromotesWithoutTheLeader(cluster);
    }
  }

  private static void assertPromotesWithoutTheLeader(EtcdCluster cluster) {
    try (Etcd etcd = rootAtFollower(cluster)) {
      MemberId learner = startLearner(cluster, etcd);
      cluster.leader().proxy().refuse();

      assertThat(onceInSync(() -> etcd.cluster().promote(learner))).noneMatch(Member::isLearner);
    }
  }
}
