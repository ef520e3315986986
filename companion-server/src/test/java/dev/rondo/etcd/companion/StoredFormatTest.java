package dev.rondo.etcd.companion;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.wire.AlarmMember;
import dev.rondo.etcd.wire.AlarmRequest;
import dev.rondo.etcd.wire.LeaseTimeToLiveRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens a directory as the first version with stored data left it when it was killed. If this test
 * fails, change the code and never the directory.
 *
 * <p>The same changes were made under {@code snapshot/} before a snapshot, and under {@code
 * journal/} after it: puts, a delete, a transaction, a compaction, leases, members and alarms.
 */
@Timeout(60)
@Slow
class StoredFormatTest {
  @TempDir private Path directory;

  @Test
  void opensFormat1() throws IOException {
    try (var files = Files.list(Path.of("src", "test", "resources", "format-1"))) {
      for (var file : files.toList()) {
        Files.copy(file, directory.resolve(file.getFileName()));
      }
    }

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
