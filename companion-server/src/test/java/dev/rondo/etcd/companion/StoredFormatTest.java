package dev.rondo.etcd.companion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.wire.AlarmMember;
import dev.rondo.etcd.wire.AlarmRequest;
import dev.rondo.etcd.wire.AuthUserListRequest;
import dev.rondo.etcd.wire.LeaseTimeToLiveRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Opens a directory of each format, as the first version with that format left it when it was
 * killed. If this test fails, change the code and never a directory.
 *
 * <p>The same changes were made under {@code snapshot/} before a snapshot, and under {@code
 * journal/} after it: puts, a delete, a transaction, a compaction, leases, members and alarms in
 * format 1, and users, roles and leased keys in format 2. The sample of format 3 is that of format
 * 2, in which the passwords of these two users were set again.
 */
@Timeout(60)
@Slow
class StoredFormatTest {
  @TempDir private Path directory;

  /** Copies the sample with this name into a directory. */
  static void copy(String sample, Path directory) throws IOException {
    try (var files = Files.list(Path.of("src", "test", "resources", sample))) {
      for (var file : files.toList()) {
        Files.copy(file, directory.resolve(file.getFileName()));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"format-2, snapshot", "format-2, journal", "format-3, snapshot", "format-3, journal"})
  void opensUsersAndRoles(String format, String name) throws IOException {
    copy(format, directory);

    try (var cluster = CompanionCluster.builder().members(3).dataDir(directory).start();
        var client = CompanionClient.of(cluster.member(2))) {
      var user = client.as(name, name + "-second");

      assertThat(user.get(name + "/key")).isEqualTo("new");
      assertLease(user, name.equals("snapshot") ? 1 : 2, name + "/lock");
      assertThatThrownBy(() -> user.get("secret")).hasMessageContaining("permission denied");
      assertThatThrownBy(() -> client.as(name, name + "-first"))
          .hasMessageContaining("authentication failed");
      var root = client.as("root", "root");
      assertThat(root.get("secret")).as("after a write that was refused").isEqualTo("kept");
      assertThat(root.auth().userList(AuthUserListRequest.getDefaultInstance()).getUsersList())
          .containsExactly("journal", "root", "snapshot");
    }
    assertThat(directory.resolve("companion.properties")).content().contains("format=3");
  }

  @Test
  void opensFormat1() throws IOException {
    copy("format-1", directory);

    try (var cluster = CompanionCluster.builder().members(3).dataDir(directory).start();
        var client = CompanionClient.of(cluster.member(2))) {
      var all =
          client
              .kv()
              .range(
                  CompanionClient.range("a").toBuilder()
                      .setRangeEnd(ByteString.copyFromUtf8("z"))
                      .build());
      assertThat(all.getHeader().getClusterId()).isEqualTo(9210231402012670175L);
      assertThat(all.getKvsList())
          .extracting(kv -> kv.getKey().toStringUtf8() + "=" + kv.getValue().toStringUtf8())
          .containsExactly(
              "journal/key=new", "journal/lock=held", "snapshot/key=new", "snapshot/lock=held");
      assertThat(client.hash(0)).as("hash of the whole history").isEqualTo(-2000897630);
      assertLease(client, 1, "snapshot/lock");
      assertLease(client, 2, "journal/lock");
      assertThat(client.members())
          .extracting(member -> member.getName() + " " + member.getPeerURLs(0))
          .containsExactlyInAnyOrder(
              "m0 http://m0.companion.invalid:2380",
              "m1 http://snapshot.invalid:1",
              "m2 http://journal.invalid:1");
      assertThat(client.maintenance().alarm(AlarmRequest.getDefaultInstance()).getAlarmsList())
          .extracting(AlarmMember::getMemberID)
          .containsExactly(2L);
    }
  }

  private static void assertLease(CompanionClient client, long id, String key) {
    var lease =
        client
            .leases()
            .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build());
    assertThat(lease.getGrantedTTL()).isEqualTo(3600);
    assertThat(lease.getKeysList()).containsExactly(ByteString.copyFromUtf8(key));
  }
}
