package dev.rondo.etcd.companion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.companion.data.ForgetfulDisk;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.run.FullRun;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The disk or the heap is full. */
@Timeout(180)
@Slow
@FullRun.Heavy
class FullDiskAndHeapTest {
  private static final Duration LONG_WAIT = Duration.ofSeconds(60);

  /** Just over half a region of the G1 collector, which wastes the most. */
  private static final String VALUE = "0123456789".repeat(53_000);

  @TempDir private Path home;

  @ParameterizedTest
  @ValueSource(strings = {".journal", ".tmp"})
  void aFullDiskStopsAllMembersAndLosesNoAcknowledgedWrite(String suffix) {
    var disk = new ForgetfulDisk();
    var writes = new AcknowledgedWrites();
    var failures = new CopyOnWriteArrayList<IllegalStateException>();
    var builder =
        CompanionCluster.builder()
            .members(3)
            .dataDir(home)
            .snapshotEntries(30)
            .onFailure(failures::add);

    try (var cluster = builder.start(path -> disk)) {
      writes.writeUntil(
          cluster.endpoints(),
          () -> {
            disk.fillUp(name -> name.endsWith(suffix));
            await()
                .atMost(LONG_WAIT)
                .until(() -> cluster.members().stream().noneMatch(CompanionMember::isRunning));
          });
      assertThatThrownBy(cluster.member(0)::restart)
          .hasMessage("m0 cannot start: its cluster is closed");
    }

    assertThat(failures).extracting(Throwable::getMessage).containsExactly(diskIsFull());
    disk.fillUp(name -> false);
    try (var cluster = builder.start(path -> disk)) {
      writes.assertKeptBy(cluster.endpoints());
    }
  }

  @Test
  void aFullDiskFailsTheStart() {
    var disk = new ForgetfulDisk();
    disk.fillUp(name -> name.endsWith(".journal"));

    assertThatThrownBy(() -> CompanionCluster.builder().dataDir(home).start(path -> disk))
        .hasMessage(diskIsFull());
  }

  private String diskIsFull() {
    return "the cluster has stopped because it cannot write to the data directory "
        + home
        + ": No space left on device; check the free disk space and the permissions";
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void theDefaultQuotaIsReachedBeforeTheHeapIsFull(int members) throws IOException {
    for (int start = 0; start < 2; start++) { // the same heap also opens the full directory
      try (var process = new ClusterProcess(home, "members=" + members, "dataDir=data");
          var client = CompanionClient.of(process.endpoints().get(0))) {
        assertThat(fill(client).getDescription())
            .isEqualTo("etcdserver: mvcc: database space exceeded");

        assertThat(client.get("key")).isEqualTo(VALUE);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aFullHeapStopsAllMembers(int members) throws IOException {
    try (var process = new ClusterProcess(home, "members=" + members, "quota=" + (1L << 30));
        var client = CompanionClient.of(process.endpoints().get(0))) {
      await().atMost(LONG_WAIT).until(() -> fill(client).getCode() == Status.Code.UNAVAILABLE);

      assertThat(process.readLine())
          .startsWith("the cluster has stopped because the JVM is out of memory with a heap of 1");
      await().atMost(LONG_WAIT).until(() -> CompanionClient.areRefused(process.endpoints()));
    }
  }

  /** Writes until that fails. */
  private static Status fill(CompanionClient client) {
    try {
      while (true) {
        client.put("key", VALUE);
      }
    } catch (StatusRuntimeException e) {
      return e.getStatus();
    }
  }
}
