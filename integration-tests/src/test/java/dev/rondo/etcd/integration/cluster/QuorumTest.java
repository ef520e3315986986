package dev.rondo.etcd.integration.cluster;

import static dev.rondo.etcd.testing.fault.Fault.FROZEN;
import static dev.rondo.etcd.testing.fault.Fault.ISOLATED;
import static dev.rondo.etcd.testing.fault.Fault.KILLED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.balancer.observer.AttemptEnd;
import dev.rondo.etcd.balancer.observer.CallEnd;
import dev.rondo.etcd.balancer.observer.CallObservation;
import dev.rondo.etcd.cluster.QuorumStatus;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.testing.CertificateFiles;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.fault.ActiveFault;
import dev.rondo.etcd.testing.fault.Fault;
import dev.rondo.etcd.testing.run.FullRun;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that a check of the quorum is right for each kind of user, whom etcd may deny the read. */
@Timeout(120)
class QuorumTest {
  private static final String ETCDS = "dev.rondo.etcd.testing.etcd.EtcdBackend#processes";
  private static final Duration PATIENT = Duration.ofSeconds(30);

  @ParameterizedTest
  @MethodSource(ETCDS)
  void checkQuorumDetectsAFrozenMajorityForEveryUser(EtcdBackend backend) {
    checkAsEveryUser(backend, FROZEN);
  }

  @FullRun.BeforeRelease
  @ParameterizedTest
  @MethodSource(ETCDS)
  void checkQuorumDetectsAnIsolatedMajorityForEveryUser(EtcdBackend backend) {
    checkAsEveryUser(backend, ISOLATED);
  }

  @FullRun.BeforeRelease
  @ParameterizedTest
  @MethodSource(ETCDS)
  void checkQuorumDetectsAKilledMajorityForEveryUser(EtcdBackend backend) {
    checkAsEveryUser(backend, KILLED);
  }

  @FullRun.BeforeRelease
  @ParameterizedTest
  @MethodSource(ETCDS)
  void checkQuorumDetectsAFrozenMajorityWithCertificateAuthentication(EtcdBackend backend) {
    try (Certificates certificates = Certificates.create();
        EtcdCluster cluster =
            Guarded.unguarded(backend.cluster().members(3).tls(certificates).clientAuth());
        Etcd bob = connect(cluster, certificates, "bob")) {
      List<EtcdMember> majority = cluster.followers();
      bob.auth().addUser("bob", "unused");
      bob.auth().addUser(Guarded.ROOT, Guarded.ROOT_PASSWORD);
      bob.auth().grantRole(Guarded.ROOT, "root");
      bob.auth().enable();

      assertOutageIsSeen(List.of(bob), cluster, majority, FROZEN);
    }
  }

  @FullRun.BeforeRelease
  @ParameterizedTest
  @MethodSource(ETCDS)
  void checkQuorumSucceedsWithOneFrozenOrIsolatedFollower(EtcdBackend backend) {
    try (Guarded guarded = Guarded.start(backend.cluster().members(3).partitionable());
        Etcd alice = guarded.alice()) {
      EtcdMember follower = guarded.cluster.followers().get(0);
      assertThat(failure(alice)).isEmpty();

      follower.isolate();
      assertQuorumInEachTurn(alice);
      follower.pause();
      assertQuorumInEachTurn(alice);
      follower.resume();
    }
  }

  @ParameterizedTest
  @MethodSource(ETCDS)
  void checkQuorumReportsAuthenticationFailures(EtcdBackend backend) {
    try (Guarded guarded = Guarded.start(backend);
        Etcd anonymous = guarded.client().build();
        Etcd wrongPassword = guarded.client().user(Guarded.ALICE, "wrong").build();
        Etcd unknownToken = guarded.client().token("expired.1").build()) {
      assertThat(failure(anonymous)).contains(Code.USER_EMPTY);
      assertThat(failure(wrongPassword)).contains(Code.AUTH_FAILED);
      assertThat(failure(unknownToken)).contains(Code.INVALID_AUTH_TOKEN);
    }
  }

  @ParameterizedTest
  @MethodSource(ETCDS)
  void observersSeeAFailedAttemptForADeniedGetButNotForCheckQuorum(EtcdBackend backend) {
    List<Optional<Code>> attempts = new CopyOnWriteArrayList<>();
    CallObservation recorder =
        new CallObservation() {
          @Override
          public void onAttempt(AttemptEnd attempt) {
            attempts.add(attempt.failure());
          }

          @Override
          public void onEnd(CallEnd end) {}
        };
    try (Guarded guarded = Guarded.start(backend);
        Etcd alice =
            guarded
                .client()
                .user(Guarded.ALICE, Guarded.ALICE_PASSWORD)
                .observer(call -> call.isBackground() ? end -> {} : recorder)
                .build()) {
      assertThat(failure(alice)).isEmpty();
      assertThatThrownBy(() -> alice.kv().get("b/1")).isInstanceOf(EtcdException.class);

      assertThat(attempts).containsExactly(Optional.empty(), Optional.of(Code.PERMISSION_DENIED));
    }
  }

  private static void checkAsEveryUser(EtcdBackend backend, Fault fault) {
    try (Guarded guarded = Guarded.start(backend.cluster().members(3).partitionable());
        Etcd root = guarded.root()) {
      root.auth().addUser("bob", "secret");
      try (Etcd narrowRole = guarded.alice();
          Etcd noRole = guarded.client().user("bob", "secret").build();
          Etcd token =
              guarded.client().token(Guarded.aliceToken(guarded.cluster.leader())).build()) {
        List<Etcd> users = List.of(root, narrowRole, noRole, token);
        assertOutageIsSeen(users, guarded.cluster, guarded.cluster.followers(), fault);
      }
    }
  }

  /** The leader still takes itself for one at first, so it would deny a read if it could alone. */
  private static void assertOutageIsSeen(
      List<Etcd> users, EtcdCluster cluster, List<EtcdMember> followers, Fault fault) {
    assertThat(users).allSatisfy(user -> assertThat(failure(user)).isEmpty());

    List<ActiveFault> outage =
        followers.stream().map(member -> fault.begin(cluster, member)).toList();
    List<CompletableFuture<QuorumStatus>> checks =
        users.stream()
            .map(user -> user.cluster().async().checkQuorum(Duration.ofMillis(600)))
            .toList();
    assertThat(checks).map(CompletableFuture::join).noneMatch(QuorumStatus::hasQuorum);

    outage.forEach(ActiveFault::close);
    assertThat(users).allSatisfy(user -> assertThat(failure(user)).isEmpty());
  }

  private static void assertQuorumInEachTurn(Etcd etcd) {
    for (int turn = 0; turn < 6; turn++) {
      assertThat(etcd.cluster().checkQuorum(Duration.ofMillis(1_500)).failure()).isEmpty();
    }
  }

  private static Optional<Code> failure(Etcd etcd) {
    return etcd.cluster().checkQuorum(PATIENT).failure().map(EtcdException::code);
  }

  private static Etcd connect(EtcdCluster cluster, Certificates certificates, String user) {
    CertificateFiles files = certificates.client(user);
    Tls tls =
        Tls.builder().trust(certificates.ca()).identity(files.certificate(), files.key()).build();
    return Etcd.builder().endpoints(cluster.endpoints()).tls(tls).build();
  }
}
