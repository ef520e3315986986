package dev.rondo.etcd.integration.cluster;

import static dev.rondo.etcd.integration.cluster.Replacements.LAX;
import static dev.rondo.etcd.integration.cluster.Replacements.awaitDelay;
import static dev.rondo.etcd.integration.cluster.Replacements.connect;
import static dev.rondo.etcd.integration.cluster.Replacements.id;
import static dev.rondo.etcd.integration.cluster.Replacements.interrupt;
import static dev.rondo.etcd.integration.cluster.Replacements.members;
import static dev.rondo.etcd.integration.cluster.Replacements.starting;
import static dev.rondo.etcd.integration.cluster.Replacements.voters;
import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.cluster.ClusterClient;
import dev.rondo.etcd.cluster.Member;
import dev.rondo.etcd.cluster.MemberAdded;
import dev.rondo.etcd.cluster.MembershipEvent;
import dev.rondo.etcd.cluster.MembershipEvent.Promoted;
import dev.rondo.etcd.cluster.internal.MemberUpdates;
import dev.rondo.etcd.integration.cluster.Replacements.Change;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.FullRun;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests calls of {@code replace} that find a member at the new peer URL already. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#all")
@Timeout(180)
class ResumedReplacementTest {
  @Parameter EtcdBackend backend;

  private final List<MembershipEvent> events = new ArrayList<>();

  private static Change replacing(Etcd etcd, MemberId old, URI peerUrl) {
    return listener -> etcd.cluster().replace(old, peerUrl, PATIENCE, listener);
  }

  /** Replaces a member until the new member is promoted, and returns the new server. */
  private static EtcdMember promoteSuccessor(EtcdCluster cluster, Etcd etcd, MemberId old) {
    URI peerUrl = URI.create(cluster.newPeerUrl());
    interrupt(cluster, Promoted.class::isInstance, replacing(etcd, old, peerUrl));
    EtcdMember successor = cluster.member(cluster.members().size() - 1);
    successor.awaitReady();
    return successor;
  }

  private static URI peerUrl(EtcdMember member) {
    return URI.create(member.peerUrl());
  }

  @Test
  void repeatsMemberAddedIfTheFirstStartOfTheServerFailed() {
    try (EtcdCluster cluster = backend.cluster().flag(LAX).start();
        Etcd etcd = connect(cluster)) {
      MemberId old = id(cluster.member(0));
      URI peerUrl = URI.create(cluster.newPeerUrl());
      MembershipEvent first =
          interrupt(cluster, MemberAdded.class::isInstance, replacing(etcd, old, peerUrl));

      Member joined =
          etcd.cluster().replace(old, peerUrl, PATIENCE, starting(cluster).andThen(events::add));

      assertThat(events).filteredOn(MemberAdded.class::isInstance).containsExactly(first);
      assertThat(voters(cluster)).containsExactly(joined);
    }
  }

  @Test
  void waitsForAServerThatMayBeStartingBeforeItRepeatsMemberAdded() {
    try (EtcdCluster cluster = backend.cluster().flag(LAX).start();
        Etcd etcd = connect(cluster)) {
      Change change = replacing(etcd, id(cluster.member(0)), URI.create(cluster.newPeerUrl()));
      interrupt(cluster, MemberAdded.class::isInstance, change);

      MembershipEvent first = interrupt(cluster, event -> true, change);

      assertThat(first).isInstanceOf(MembershipEvent.Delayed.class);
    }
  }

  @Test
  void rejectsThePeerUrlOfAnExistingVoterBeforeAnythingChanges() {
    try (EtcdCluster cluster = backend.cluster().members(3).flag(LAX).start();
        Etcd etcd = connect(cluster)) {
      List<Member> before = voters(cluster);
      EtcdMember leader = cluster.leader();
      EtcdMember other = cluster.followers().get(0);

      assertThatIllegalArgumentException()
          .isThrownBy(() -> replacing(etcd, id(leader), peerUrl(other)).run(events::add))
          .withMessageContaining("belongs to a voting member (" + other.name() + ")");
      assertThatIllegalArgumentException()
          .isThrownBy(() -> replacing(etcd, id(leader), peerUrl(leader)).run(events::add))
          .withMessageContaining("call remove first");

      assertThat(events).isEmpty();
      assertThat(voters(cluster)).isEqualTo(before);
    }
  }

  @Test
  void reportsTheLearnerThatBlocksAReplacement() {
    try (EtcdCluster cluster = backend.cluster().flag(LAX).start();
        Etcd etcd = connect(cluster)) {
      Member stale = etcd.cluster().addLearner(URI.create(cluster.newPeerUrl())).member();
      Change change = replacing(etcd, id(cluster.member(0)), URI.create(cluster.newPeerUrl()));

      var thrown = catchThrowableOfType(EtcdException.class, () -> change.run(events::add));

      assertThat(thrown.code()).isEqualTo(Code.TOO_MANY_LEARNERS);
      assertThat(thrown).hasMessageContainingAll(stale.id() + "", stale.peerUrls().get(0) + "");
    }
  }

  @Test
  @FullRun.Scenarios
  void rejectsThePeerUrlOfThePreviousReplacement() {
    try (EtcdCluster cluster = backend.cluster().members(3).flag(LAX).start();
        Etcd etcd = connect(cluster)) {
      EtcdMember leader = cluster.leader();
      List<EtcdMember> followers = cluster.followers();
      List<MemberId> old = followers.stream().map(Replacements::id).toList();
      URI peerUrl = URI.create(cluster.newPeerUrl());
      replacing(etcd, old.get(0), peerUrl).run(starting(cluster));
      followers.get(0).kill();
      // A member of etcd 3.4 lists only the changes that it has applied.
      List.of(leader, followers.get(1)).forEach(EtcdMember::awaitApplied);

      assertThatIllegalArgumentException()
          .isThrownBy(() -> replacing(etcd, old.get(1), peerUrl).run(events::add));

      assertThat(voters(cluster)).hasSize(3);
    }
  }

  @Test
  @FullRun.Scenarios
  void onlyTheSameConnectionResumesAfterThePromotionInAClusterOfTwo() {
    try (EtcdCluster cluster = backend.cluster().members(2).flag(LAX).start();
        Etcd etcd = connect(cluster)) {
      MemberId old = id(cluster.member(0));
      URI peerUrl = peerUrl(promoteSuccessor(cluster, etcd, old));
      cluster.members().forEach(EtcdMember::awaitApplied);

      try (Etcd other = connect(cluster)) {
        assertThatIllegalArgumentException()
            .isThrownBy(() -> replacing(other, old, peerUrl).run(events::add))
            .withMessageContaining("finish the replacement with remove");
      }
      replacing(etcd, old, peerUrl).run(events::add);

      assertThat(voters(cluster)).hasSize(2).extracting(Member::id).doesNotContain(old);
    }
  }

  @Test
  @FullRun.Scenarios
  void keepsTheOldMemberWhileThePromotedMemberIsDown() {
    try (EtcdCluster cluster = backend.cluster().members(3).flag(LAX).start();
        Etcd etcd = connect(cluster)) {
      MemberId old = id(cluster.followers().get(0));
      EtcdMember successor = promoteSuccessor(cluster, etcd, old);
      Change change = replacing(etcd, old, peerUrl(successor));
      successor.kill();

      EtcdException reason = awaitDelay(cluster, successor.name() + " does not respond", change);

      assertThat(reason.code()).isEqualTo(Code.LEARNER_NOT_READY);
      assertThat(reason).as("the client has reached the member before").hasNoCause();
      if (backend.isReal()) { // the companion can stall after a transfer to a member that is down
        assertNewClientTriesOneTransfer(cluster, old, successor);
      }
      assertThat(voters(cluster)).extracting(Member::id).contains(old);
      successor.restart();
      change.run(events::add);
      assertThat(voters(cluster)).hasSize(3).extracting(Member::id).doesNotContain(old);
    }
  }

  private static void assertNewClientTriesOneTransfer(
      EtcdCluster cluster, MemberId old, EtcdMember down) {
    List<String> reasons = new ArrayList<>();
    try (Etcd next = connect(cluster)) {
      interrupt(
          cluster,
          event ->
              event instanceof MembershipEvent.Delayed delayed
                  && delayed.reason().operation().equals("member remove")
                  && reasons.add(delayed.reason().getMessage())
                  && reasons.size() == 2,
          replacing(next, old, peerUrl(down)));
    }

    assertThat(reasons.get(0)).contains("did not take over the leadership");
    assertThat(reasons.get(1)).contains("does not respond").doesNotContain("leadership");
  }

  @Test
  @FullRun.Scenarios
  void acceptsTheLeadershipAsProofIfTheClientCannotReachThePromotedMember() {
    try (EtcdCluster cluster = backend.cluster().members(3).proxied().flag(LAX).start();
        Etcd etcd = connect(cluster)) {
      MemberId old = id(cluster.followers().get(0));
      EtcdMember successor = promoteSuccessor(cluster, etcd, old);
      successor.proxy().refuse();

      try (Etcd next = connect(cluster)) {
        replacing(next, old, peerUrl(successor)).run(events::add);
      }

      successor.proxy().accept();
      assertThat(cluster.awaitLeader()).isSameAs(successor);
      assertThat(voters(cluster)).hasSize(3).extracting(Member::id).doesNotContain(old);
    }
  }

  @Test
  @FullRun.Scenarios
  void staysWithItsClusterIfTheAdvertisedUrlsLeadToAnotherOne() {
    try (EtcdCluster cluster = backend.cluster().members(3).proxied().flag(LAX).start();
        EtcdCluster foreign = backend.cluster().members(3).start();
        Etcd etcd =
            Etcd.builder()
                .endpoints(cluster.member(0).directEndpoint(), cluster.member(1).directEndpoint())
                .build()) {
      for (int i = 0; i < 3; i++) {
        URI target = URI.create(foreign.member(i).endpoint());
        cluster.member(i).proxy().retarget(target.getHost(), target.getPort());
      }
      MemberId old = id(cluster.member(2));

      replacing(etcd, old, URI.create(cluster.newPeerUrl())).run(starting(cluster));

      cluster.member(0).awaitApplied();
      cluster.member(1).awaitApplied();
      assertThat(etcd.cluster().list()).hasSize(3).extracting(Member::id).doesNotContain(old);
      assertThat(members(foreign)).hasSize(3);
    }
  }

  @Test
  @FullRun.Scenarios
  void resumesAfterThePromotionWithTlsAndALogin() {
    try (Certificates certificates = Certificates.create();
        EtcdCluster cluster = backend.cluster().members(3).tls(certificates).flag(LAX).start()) {
      List<String> founders = cluster.endpoints();
      Tls tls = Tls.builder().trust(certificates.ca()).build();
      Supplier<Etcd> client =
          () -> Etcd.builder().endpoints(founders).tls(tls).user("root", "secret").build();
      MemberId old = id(cluster.followers().get(0));
      URI peerUrl = URI.create(cluster.newPeerUrl());
      try (Etcd etcd = client.get()) {
        etcd.auth().addUser("root", "secret");
        etcd.auth().addRole("root");
        etcd.auth().grantRole("root", "root");
        etcd.auth().enable();
        interrupt(cluster, Promoted.class::isInstance, replacing(etcd, old, peerUrl));
      }

      try (Etcd next = client.get()) {
        Member joined = next.cluster().replace(old, peerUrl, PATIENCE, events::add);

        assertThat(joined.isLearner()).isFalse();
        assertThat(events).hasAtLeastOneElementOfType(MembershipEvent.Removed.class);
      }
    }
  }

  @Test
  @FullRun.Scenarios
  void returnsAnUnreachableNewMemberOnlyIfItCannotBeAHiddenLearner() {
    try (EtcdCluster cluster = backend.cluster().members(3).proxied().flag(LAX).start();
        Etcd etcd = connect(cluster)) {
      MemberId old = id(cluster.followers().get(0));
      URI peerUrl = URI.create(cluster.newPeerUrl());
      Member joined = etcd.cluster().replace(old, peerUrl, PATIENCE, starting(cluster));
      List<Member> before = members(cluster);
      cluster.member(3).proxy().refuse();

      try (Etcd next = connect(cluster)) {
        ClusterClient again = next.cluster();

        if (MemberUpdates.mayHideLearner(List.of(backend.version().toString()))) {
          awaitDelay(
              cluster,
              "cannot confirm that " + joined.name() + " votes",
              listener -> again.replace(old, peerUrl, PATIENCE, listener));
        } else {
          assertThat(again.replace(old, peerUrl, PATIENCE, events::add)).isEqualTo(joined);
        }
      }

      cluster.member(3).proxy().accept();
      assertThat(members(cluster)).isEqualTo(before);
    }
  }
}
