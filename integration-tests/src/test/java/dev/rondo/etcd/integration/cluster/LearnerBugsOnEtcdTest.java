package dev.rondo.etcd.integration.cluster;

import static dev.rondo.etcd.integration.cluster.Replacements.LAX;
import static dev.rondo.etcd.integration.cluster.Replacements.awaitDelay;
import static dev.rondo.etcd.integration.cluster.Replacements.connect;
import static dev.rondo.etcd.integration.cluster.Replacements.id;
import static dev.rondo.etcd.integration.cluster.Replacements.startServer;
import static dev.rondo.etcd.integration.cluster.Replacements.starting;
import static dev.rondo.etcd.integration.cluster.Replacements.voters;
import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.cluster.ClusterClient;
import dev.rondo.etcd.cluster.Member;
import dev.rondo.etcd.cluster.MemberAdded;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.FullRun;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Cluster;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests membership changes on the etcd versions that have the learner bugs 21694 and 19557. */
@Timeout(180)
class LearnerBugsOnEtcdTest {
  private static final String HIDDEN_LEARNER = "etcd issue 21694";
  private static final String LOST_PROMOTION = "etcd issue 19557";

  @RegisterExtension final CapturedLog log = new CapturedLog();

  private static EtcdCluster start(String version, int members) {
    return EtcdBackend.ofVersion(version).cluster().members(members).flag(LAX).start();
  }

  private List<String> warnings(String text) {
    return log.text().lines().filter(line -> line.contains("WARN") && line.contains(text)).toList();
  }

  /** A member of etcd 3.4 lists only the changes that it has applied. */
  private static void awaitApplied(EtcdCluster cluster) {
    cluster.members().stream().filter(EtcdMember::isRunning).forEach(EtcdMember::awaitApplied);
  }

  /**
   * Adds a learner with a wrong peer URL, corrects the URL with etcdctl, and starts the learner's
   * server.
   */
  private static EtcdMember startUpdatedLearner(EtcdCluster cluster, ClusterClient client) {
    MemberId id = client.addLearner(URI.create(cluster.newPeerUrl())).member().id();
    awaitApplied(cluster);
    String hex = Long.toHexString(id.value());
    cluster
        .leader()
        .etcdctl("get", "key"); // etcd may drop a change that follows another one at once
    cluster.leader().etcdctl("member", "update", hex, "--peer-urls=" + cluster.newPeerUrl());
    awaitApplied(cluster);
    List<Member> members = client.list();
    Member updated = members.stream().filter(each -> each.id().equals(id)).findAny().orElseThrow();
    EtcdMember server = startServer(cluster, updated, members);
    server.awaitReady();
    return server;
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.4.23", "3.6.8"})
  void aLearnerIsNotUpdatedOnAnAffectedVersion(String version) {
    try (EtcdCluster cluster = start(version, 1);
        Etcd etcd = connect(cluster)) {
      Member learner = etcd.cluster().addLearner(URI.create(cluster.newPeerUrl())).member();
      URI other = URI.create(cluster.newPeerUrl());

      var refusal =
          catchThrowableOfType(
              EtcdException.class, () -> etcd.cluster().update(learner.id(), other));

      assertThat(refusal).hasMessageContaining("Remove the learner, and add it again");
      assertThat(refusal.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
      assertThat(etcd.cluster().list()).contains(learner);
    }
  }

  @Test
  void theBridgeDoesNotUpdateALearnerOnAnAffectedVersion() {
    try (EtcdCluster cluster = start("3.6.8", 1);
        Client client = Client.builder().endpoints(cluster.member(0).endpoint()).build()) {
      Cluster members = client.getClusterClient();
      long id =
          members
              .addMember(List.of(URI.create(cluster.newPeerUrl())), true)
              .join()
              .getMember()
              .getId();

      assertThatThrownBy(members.updateMember(id, List.of(URI.create(cluster.newPeerUrl())))::join)
          .hasMessageContaining("Remove the learner, and add it again");

      assertThat(members.listMember().join().getMembers()).anyMatch(member -> member.isLearner());
    }
  }

  @Test
  void aHiddenLearnerThatDoesNotRespondIsNotReturnedAsAVoter() {
    try (EtcdCluster cluster = start("3.5.16", 1);
        Etcd etcd = connect(cluster)) {
      EtcdMember hidden = startUpdatedLearner(cluster, etcd.cluster());
      MemberId id = id(hidden);
      await().until(() -> etcd.cluster().list().stream().allMatch(Member::isStarted));
      hidden.kill();

      EtcdException reason =
          awaitDelay(
              cluster,
              HIDDEN_LEARNER,
              listener -> etcd.cluster().promoteWhenInSync(id, PATIENCE, listener));

      assertThat(reason).hasMessageContaining("cannot confirm that " + hidden.name() + " votes");
    }
  }

  @Test
  void replaceKeepsTheOldMemberIfAnUpdateHasHiddenTheLearner() {
    assertOldMemberStays("3.5.16");
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.4.23", "3.6.8"})
  @FullRun.Scenarios
  void replaceKeepsTheOldMemberOnTheOtherAffectedVersions(String version) {
    assertOldMemberStays(version);
  }

  private void assertOldMemberStays(String version) {
    try (EtcdCluster cluster = start(version, 3);
        Etcd etcd = connect(cluster)) {
      List<EtcdMember> followers = cluster.followers();
      MemberId old = id(followers.get(0));
      EtcdMember hidden = startUpdatedLearner(cluster, etcd.cluster());
      URI peerUrl = URI.create(hidden.peerUrl());

      EtcdException reason =
          awaitDelay(
              cluster,
              HIDDEN_LEARNER,
              listener -> etcd.cluster().replace(old, peerUrl, PATIENCE, listener));

      assertThat(reason.code()).isEqualTo(Code.LEARNER_NOT_READY);
      assertThat(reason).hasMessageContaining(hidden.name() + " is listed as a voting member");
      assertThat(hidden.status().getIsLearner()).as("the member itself does not know").isFalse();
      followers.get(1).kill();
      assertThat(voters(cluster)).extracting(Member::id).contains(old);
    }
  }

  @Test
  @FullRun.Scenarios
  void replaceSucceedsOnceTheHiddenLearnerIsRemoved() {
    try (EtcdCluster cluster = start("3.5.16", 3);
        Etcd etcd = connect(cluster)) {
      List<EtcdMember> followers = cluster.followers();
      MemberId old = id(followers.get(0));
      EtcdMember hidden = startUpdatedLearner(cluster, etcd.cluster());
      etcd.cluster().remove(id(hidden));

      etcd.cluster().replace(old, URI.create(cluster.newPeerUrl()), PATIENCE, starting(cluster));

      followers.forEach(EtcdMember::kill);
      assertThat(voters(cluster)).hasSize(3);
    }
  }

  @Test
  @FullRun.Scenarios
  void aResumedReplacementSaysWhyItNeedsTheLeader() {
    var builder = EtcdBackend.ofVersion("3.5.16").cluster().members(3).flag(LAX).proxied();
    try (EtcdCluster cluster = builder.start()) {
      EtcdMember leader = cluster.leader();
      MemberId old = id(leader);
      URI peerUrl = URI.create(cluster.newPeerUrl());
      try (Etcd first = connect(cluster)) {
        MemberId added = first.cluster().addLearner(peerUrl).member().id();
        awaitApplied(cluster);
        cluster.join("new", peerUrl.toString());
        first.cluster().promoteWhenInSync(added, PATIENCE, event -> {});
      }
      leader.proxy().refuse();

      try (Etcd second = connect(cluster)) {
        EtcdException reason =
            awaitDelay(
                cluster,
                "the leader does not respond",
                listener -> second.cluster().replace(old, peerUrl, PATIENCE, listener));

        assertThat(reason).hasMessageContaining("finish the replacement with remove");
      }
    }
  }

  @Test
  @FullRun.Scenarios
  void aHiddenLearnerIsNotReturnedAsAVoter() {
    try (EtcdCluster cluster = start("3.5.16", 3);
        Etcd etcd = connect(cluster)) {
      EtcdMember removed = cluster.followers().get(0);
      MemberId old = id(removed);
      etcd.cluster().remove(old);
      removed.kill();
      EtcdMember hidden = startUpdatedLearner(cluster, etcd.cluster());
      URI peerUrl = URI.create(hidden.peerUrl());

      List<EtcdException> reasons =
          List.of(
              awaitDelay(
                  cluster,
                  HIDDEN_LEARNER,
                  listener -> etcd.cluster().replace(old, peerUrl, PATIENCE, listener)),
              awaitDelay(
                  cluster,
                  HIDDEN_LEARNER,
                  listener -> etcd.cluster().promoteWhenInSync(id(hidden), PATIENCE, listener)));

      assertThat(reasons).extracting(EtcdException::code).containsOnly(Code.LEARNER_NOT_READY);
    }
  }

  @Test
  void anUpdatedLearnerReplacesAMemberWithoutWarningsOnAFixedVersion() {
    try (EtcdCluster cluster = start("3.7", 1);
        Etcd etcd = connect(cluster)) {
      MemberId old = id(cluster.member(0));
      URI peerUrl = URI.create(cluster.newPeerUrl());
      MemberId id = etcd.cluster().addLearner(URI.create(cluster.newPeerUrl())).member().id();
      etcd.cluster().update(id, peerUrl);
      cluster.join("new", peerUrl.toString());

      Member joined = etcd.cluster().replace(old, peerUrl, PATIENCE, event -> {});

      assertThat(voters(cluster)).containsExactly(joined);
      assertThat(warnings("etcd issue")).isEmpty();
    }
  }

  @Test
  void eachPromotionWarnsOfTheUpgradeOnAnAffectedVersion() {
    try (EtcdCluster cluster = start("3.5.16", 1);
        Etcd etcd = connect(cluster)) {
      MemberId old = id(cluster.member(0));
      MemberAdded added = etcd.cluster().addLearner(URI.create(cluster.newPeerUrl()));
      startServer(cluster, added.member(), added.members());

      await()
          .ignoreExceptionsMatching(
              e -> e instanceof EtcdException failure && failure.code() == Code.LEARNER_NOT_READY)
          .until(() -> etcd.cluster().promote(added.member().id()), members -> true);
      await().until(() -> etcd.cluster().list().stream().allMatch(Member::isStarted));
      Member joined =
          etcd.cluster()
              .replace(old, URI.create(cluster.newPeerUrl()), PATIENCE, starting(cluster));

      assertThat(warnings(LOST_PROMOTION))
          .satisfiesExactly(
              first -> assertThat(first).contains(added.member().id() + "", "3.5.16", "to 3.5.26"),
              second -> assertThat(second).contains(joined.id().toString()));
    }
  }

  @Test
  @FullRun.Scenarios
  void theUpgradeThatTheClientHasWarnedOfFails() throws IOException {
    try (EtcdCluster cluster = start("3.5.16", 3)) {
      EtcdMember staying = cluster.leader();
      for (EtcdMember old : cluster.followers()) {
        try (Etcd etcd = connect(cluster)) {
          etcd.cluster()
              .replace(id(old), URI.create(cluster.newPeerUrl()), PATIENCE, starting(cluster));
        }
        old.kill();
      }

      staying.stop();
      staying.restartAs(EtcdBackend.ofVersion("3.6.8"));

      await().until(() -> !staying.isRunning());
      assertThat(Files.readString(staying.log())).contains("too many learner members");
      assertThat(warnings(LOST_PROMOTION)).hasSize(2);
    }
  }
}
