package dev.rondo.etcd.companion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.companion.data.ForgetfulDisk;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import dev.rondo.etcd.wire.AuthRoleAddRequest;
import dev.rondo.etcd.wire.AuthRoleGrantPermissionRequest;
import dev.rondo.etcd.wire.AuthUserAddRequest;
import dev.rondo.etcd.wire.AuthUserGrantRoleRequest;
import dev.rondo.etcd.wire.Permission;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The JVM is killed, or the power is cut, under load. */
@Timeout(600)
@Slow
@FullRun.Heavy
class CrashTest {
  private static final int CRASHES = Lengths.of(2, 20);

  /** So few that many crashes hit a snapshot. */
  private static final int SNAPSHOT_ENTRIES = 30;

  private final AcknowledgedWrites writes = new AcknowledgedWrites();
  @TempDir private Path home;

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aKilledProcessLosesNoKeyLeaseOrLock(int members) throws IOException {
    for (int crashes = 0; crashes <= CRASHES; crashes++) {
      try (var process =
          new ClusterProcess(
              home, "members=" + members, "dataDir=data", "snapshotEntries=" + SNAPSHOT_ENTRIES)) {
        writes.assertKeptBy(process.endpoints());
        if (crashes < CRASHES) {
          writes.writeUntil(process.endpoints(), process::close);
        }
      }
    }
  }

  @Test
  void aKilledProcessLosesNoUserOrRole() throws IOException {
    var read = Permission.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();
    try (var process = new ClusterProcess(home, "dataDir=data", "rootPassword=1");
        var client = CompanionClient.of(process.endpoints().get(0))) {
      var root = client.as("root", "1");
      root.put("key", "value");
      root.auth().roleAdd(AuthRoleAddRequest.newBuilder().setName("reader").build());
      root.auth()
          .roleGrantPermission(
              AuthRoleGrantPermissionRequest.newBuilder().setName("reader").setPerm(read).build());
      root.auth()
          .userAdd(AuthUserAddRequest.newBuilder().setName("alice").setPassword("2").build());
      root.auth()
          .userGrantRole(
              AuthUserGrantRoleRequest.newBuilder().setUser("alice").setRole("reader").build());
    }

    try (var process = new ClusterProcess(home, "dataDir=data");
        var client = CompanionClient.of(process.endpoints().get(0))) {
      var alice = client.as("alice", "2");
      assertThat(alice.get("key")).isEqualTo("value");
      assertThatThrownBy(() -> alice.put("key", "")).hasMessageContaining("permission denied");
    }
  }

  @Test
  void aKilledProcessWithoutADataDirectoryLeavesNoFile() throws IOException {
    try (var process =
        new ClusterProcess(home, "members=3", "snapshotEntries=" + SNAPSHOT_ENTRIES)) {
      writes.writeUntil(process.endpoints(), process::close);
    }

    assertThat(home).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aPowerCutLosesNoKeyLeaseOrLock(int members) {
    cutPower(CompanionCluster.builder().members(members).snapshotEntries(SNAPSHOT_ENTRIES));
  }

  @Test
  void aPowerCutLosesWritesWithoutFsync() {
    assertThatThrownBy(() -> cutPower(CompanionCluster.builder().fsync(false)))
        .hasMessageContaining("lost keys and leases");
  }

  private void cutPower(CompanionClusterBuilder builder) {
    var next = new ForgetfulDisk();
    for (int crashes = 0; crashes <= CRASHES; crashes++) {
      var disk = next;
      try (var cluster = builder.dataDir(home).start(path -> disk)) {
        writes.assertKeptBy(cluster.endpoints());
        writes.writeUntil(cluster.endpoints(), disk::switchOff);
      }
      next = disk.afterPowerCut();
    }
  }
}
