package dev.rondo.etcd.testing.etcd;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.TemporaryFolder;
import dev.rondo.etcd.testing.program.OutsideProgram;
import dev.rondo.etcd.testing.run.FullRun;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

@FullRun.Scenarios
class EtcdClusterTest {
  private final EtcdBackend backend = EtcdBackend.any();

  @Test
  void startsAClusterThatAgreesOnALeader() {
    try (var cluster = backend.cluster().members(3).start()) {
      assertThat(cluster.endpoints()).hasSize(3).doesNotHaveDuplicates();
      assertThat(cluster.members()).contains(cluster.leader());
      assertThat(cluster.followers()).hasSize(2).doesNotContain(cluster.leader());
      assertThat(cluster.members()).extracting(EtcdMember::id).doesNotHaveDuplicates();
    }
  }

  @Test
  void keepsItsDataWhenAMemberIsKilledAndRestarted() {
    try (var cluster = backend.cluster().start()) {
      var member = cluster.member(0);
      cluster.etcdctl("put", "colour", "green");

      member.kill();
      assertThat(member.isRunning()).isFalse();
      assertThatThrownBy(member::status).hasMessageStartingWith("m0 does not answer: UNAVAILABLE");
      member.restart();
      member.awaitReady();

      assertThat(member.etcdctl("get", "colour", "--print-value-only")).isEqualTo("green\n");
    }
  }

  @Test
  void waitsForTheStatusOfAMemberThatStalls() {
    try (var cluster = backend.cluster().start()) {
      var member = cluster.member(0);
      long id = member.id();

      member.throttle(Duration.ofSeconds(30), Duration.ofSeconds(32));
      assertThat(member.id()).isEqualTo(id);

      member.throttle(Duration.ofSeconds(30), Duration.ofSeconds(32));
      assertThat(cluster.leader()).isSameAs(member);
    }
  }

  @Test
  void electsAnotherLeaderWhenTheFirstIsFrozen() {
    try (var cluster = backend.cluster().members(3).start()) {
      var old = cluster.leader();

      old.pause();

      assertThat(old.isRunning()).isTrue();
      assertThat(cluster.awaitLeaderOtherThan(old)).isNotEqualTo(old);
      old.resume();
      cluster.awaitHealthy(PATIENCE);
    }
  }

  @Test
  void handsTheLeadershipOverWhenTheLeaderIsStopped() {
    try (var cluster = backend.cluster().members(3).start()) {
      var old = cluster.leader();

      old.stop();

      assertThat(cluster.awaitLeader()).isNotEqualTo(old);
      assertThat(cluster.followers()).hasSize(1);
    }
  }

  @Test
  void letsAnotherMemberJoin() {
    try (var cluster = backend.cluster().flag("--strict-reconfig-check=false").start()) {
      var peerUrl = cluster.newPeerUrl();
      cluster.etcdctl("member", "add", "late", "--learner", "--peer-urls=" + peerUrl);

      var late = cluster.join("late", peerUrl);

      cluster.awaitHealthy(PATIENCE);
      assertThat(late.status().getIsLearner()).isTrue();
      assertThat(cluster.etcdctl("member", "list").lines()).hasSize(2);
    }
  }

  @Test
  void servesEachMemberUnderItsOwnCertificate() {
    try (var certificates = Certificates.create();
        var cluster =
            backend.cluster().members(3).tls(certificates).clientAuth().proxied().start()) {
      assertThat(cluster.endpoints().get(1)).startsWith("https://127.0.0.2:");

      // Unlike the bed's own etcdctl, this verifies names, and comes through the bridges.
      var health =
          OutsideProgram.ETCDCTL.run(
              "--endpoints=" + String.join(",", cluster.endpoints()),
              "--cacert=" + certificates.ca(),
              "--cert=" + certificates.client().certificate(),
              "--key=" + certificates.client().key(),
              "endpoint",
              "health",
              "--write-out=simple");

      assertThat(cluster.member(1).proxy().accepted()).isPositive();
      assertThat(health).doesNotContain("unhealthy");
      assertThat(cluster.etcdctl("put", "a", "b")).isEqualTo("OK\n");
    }
  }

  @Test
  void holdsRequestsInABlackHoleUntilHealed() {
    try (var cluster = backend.cluster().proxied().start()) {
      var endpoints = "--endpoints=" + cluster.endpoints().get(0);
      OutsideProgram.ETCDCTL.run(endpoints, "put", "a", "b");

      cluster.member(0).proxy().blackhole();
      assertThatThrownBy(
              () -> OutsideProgram.ETCDCTL.run(endpoints, "--command-timeout=500ms", "get", "a"))
          .hasMessageContaining("deadline exceeded");

      cluster.member(0).proxy().heal();
      assertThat(OutsideProgram.ETCDCTL.run(endpoints, "get", "a")).isEqualTo("a\nb\n");
    }
  }

  @Test
  void reportsTheLogPathIfStartupFails() {
    var failure =
        catchThrowable(() -> backend.cluster().flag("--no-such-flag").start()).getMessage();

    assertThat(failure).startsWith("m0 at http://127.0.0.1:").contains(" has ended, see ");
    var log = Path.of(failure.substring(failure.indexOf("see ") + 4));
    assertThat(log).content().contains("flag provided but not defined: -no-such-flag");
    new TemporaryFolder(log.getParent()).close();
  }

  @Test
  void closeLeavesNoProcessesLogFilesOrProxyThreads() {
    var before = ProcessHandle.current().descendants().toList();
    var cluster = backend.cluster().members(3).proxied().start();
    var logs = cluster.members().stream().map(EtcdMember::log).toList();

    cluster.close();
    cluster.close();

    assertThat(ProcessHandle.current().descendants().toList()).isSubsetOf(before);
    assertThat(logs).noneMatch(log -> log.toFile().exists());
    assertThat(bridgeThreads()).isEmpty();
  }

  private static List<String> bridgeThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .map(Thread::getName)
        .filter(name -> name.startsWith("tcp-bridge-"))
        .toList();
  }
}
