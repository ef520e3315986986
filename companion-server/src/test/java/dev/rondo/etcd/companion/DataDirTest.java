package dev.rondo.etcd.companion;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.wire.LeaseGrantRequest;
import dev.rondo.etcd.wire.MemberRemoveRequest;
import dev.rondo.etcd.wire.ResponseHeader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
@Slow
class DataDirTest {

  @TempDir private Path home;

  private Path directory() {
    return home.resolve("new").resolve("data");
  }

  private CompanionClusterBuilder builder() {
    return CompanionCluster.builder().dataDir(directory());
  }

  @Test
  void keepsItsIdsAndRevisionWhenRestartedWithANewNameAndClientUrls() {
    ResponseHeader before;
    try (var cluster = builder().fsync(false).start();
        var client = CompanionClient.of(cluster.member(0))) {
      before = client.kv().put(CompanionClient.put("key")).getHeader();
    }
    var urls = List.of("http://one.invalid:1", "http://two.invalid:2");

    try (var cluster =
            builder().member(0, member -> member.name("other").advertiseAll(urls)).start();
        var client = CompanionClient.of(cluster.member(0))) {
      var after = client.kv().range(CompanionClient.range("key")).getHeader();

      assertThat(after.getRaftTerm()).isGreaterThan(before.getRaftTerm());
      assertThat(after).isEqualTo(before.toBuilder().setRaftTerm(after.getRaftTerm()).build());
      assertThat(client.members().get(0).getName()).isEqualTo("other");
      assertThat(client.members().get(0).getClientURLsList()).isEqualTo(urls);
    }
  }

  @Test
  void aRestoredLeaseExpiresWithItsKey() {
    try (var cluster = builder().fsync(false).start();
        var client = CompanionClient.of(cluster.member(0))) {
      client.leases().leaseGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(5).build());
      client.kv().put(CompanionClient.put("key").toBuilder().setLease(7).build());
    }

    try (var cluster = builder().timings(Timings.FAST).start();
        var client = CompanionClient.of(cluster.member(0))) {
      var now = CompanionClient.range("key");
      await().until(() -> client.kv().range(now).getCount() == 0);
      assertThat(client.kv().range(now.toBuilder().setRevision(2).build()).getCount()).isOne();
    }
  }

  @Test
  void membershipChangesSurviveARestart() {
    var builder = builder().members(3).strictReconfiguration(false);
    try (var cluster = builder.start();
        var client = CompanionClient.of(cluster.member(0))) {
      client.put("key", "value");
      cluster.addMember();
      cluster.addLearner();
      client
          .cluster()
          .memberRemove(MemberRemoveRequest.newBuilder().setID(cluster.member(1).id()).build());
    }

    try (var cluster = builder.member(3, member -> member.name("added")).start()) {
      assertThat(cluster.members())
          .extracting(CompanionMember::name)
          .containsExactly("m0", "m2", "added", "m4");
      assertThat(cluster.members())
          .filteredOn(CompanionMember::isLearner)
          .containsExactly(cluster.member(3));

      cluster.leader().kill(); // so that the added voter is needed
      cluster.awaitReady(PATIENCE);
      try (var client = CompanionClient.of(cluster.addMember())) {
        assertThat(client.getLocally("key")).isEqualTo("value");
      }
    }
  }

  @Test
  void discardsTrailingZerosInTheJournal() throws IOException {
    builder().start().close();
    Files.write(
        directory().resolve("companion-0000000000000001.journal"),
        new byte[4096],
        StandardOpenOption.APPEND);

    try (var cluster = builder().start();
        var client = CompanionClient.of(cluster.member(0))) {
      client.put("key", "value");
    }

    try (var cluster = builder().start();
        var client = CompanionClient.of(cluster.member(0))) {
      assertThat(client.get("key")).isEqualTo("value");
    }
  }

  @Test
  void rejectsATruncatedJournalAfterACleanStopAndALaterKill() throws IOException {
    try (var cluster = builder().fsync(false).start();
        var client = CompanionClient.of(cluster.member(0))) {
      client.put("key", "value");
    }
    new ClusterProcess(home, "dataDir=" + directory()).close();

    Files.write(directory().resolve("companion-0000000000000001.journal"), new byte[0]);

    assertThatThrownBy(() -> builder().start().close())
        .hasMessageContaining("0001.journal is damaged at byte 0: the journal ends with entry 0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"member's port", "console's port", "port twice", "option"})
  void aFailedFirstStartLeavesTheDirectoryUsableWithOtherSettings(String mistake)
      throws IOException {
    var wrong = builder().members(3).member(0, member -> member.peerUrl("http://wrong.invalid:1"));
    try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      int port = taken.getLocalPort();
      switch (mistake) {
        case "member's port" -> wrong.member(2, member -> member.listen("127.0.0.1", port));
        case "console's port" -> wrong.console(port, "token");
        case "port twice" -> {
          taken.close();
          wrong.member(2, member -> member.listen("127.0.0.1", port)).console(port, "token");
        }
        default -> wrong.member(3, member -> member.name("fourth"));
      }
      assertThatThrownBy(wrong::start).hasMessageFindingMatch(":" + port + "|no member 3");
    }

    try (var cluster = builder().start()) {
      assertThat(cluster.members())
          .extracting(CompanionMember::peerUrl)
          .containsExactly("http://m0.companion.invalid:2380");
    }
  }

  @Test
  void refusesAnotherNumberOfMembers() {
    builder().start().close();

    assertRefused(
        builder().members(3),
        "it was created for 1 member, not for 3; start with the original number of members, or use"
            + " another directory");
    builder().start().close();
  }

  @Test
  void staysLockedAgainstOtherProcessesAfterRejectingASecondCluster() {
    try (var unused = builder().start()) {
      assertRefused(
          builder(),
          "another cluster in this process is using it; close that cluster, or use "
              + "another directory");

      assertThatThrownBy(() -> new ClusterProcess(home, "dataDir=" + directory()).close())
          .hasMessageContaining(
              directory() + ": process " + ProcessHandle.current().pid() + " is using it");
    }
  }

  @Test
  void rejectsAnEtcdDataDirectory() throws IOException {
    Files.createDirectories(directory().resolve("member").resolve("snap"));

    assertRefused(
        builder(),
        "it belongs to etcd, whose files the companion cannot read; use another " + "directory");
  }

  @Test
  void refusesAFile() throws IOException {
    var file = Files.createFile(home.resolve("new"));

    assertRefused(builder(), file + " is a file; remove it, or use another path");
  }

  private void assertRefused(CompanionClusterBuilder builder, String reason) {
    assertThatThrownBy(builder::start)
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("cannot use the data directory " + directory() + ": " + reason);
  }
}
