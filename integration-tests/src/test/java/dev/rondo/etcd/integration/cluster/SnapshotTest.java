package dev.rondo.etcd.integration.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.cluster.maintenance.MemberStatus;
import dev.rondo.etcd.cluster.maintenance.Snapshot;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests snapshots. Only etcd has them, since they are its own database files. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#real")
@Timeout(120)
class SnapshotTest {
  @Parameter EtcdBackend backend;

  @TempDir Path folder;

  @Test
  void savesASnapshotThatEtcdCanReadAndReportsProgress() {
    try (EtcdCluster etcd = backend.cluster().start();
        Etcd client = Etcd.builder().endpoints(etcd.endpoints()).build()) {
      for (int i = 0; i < 20; i++) {
        client.kv().put(Bytes.utf8("key" + i), Bytes.of(new byte[100_000]));
      }
      Path file = folder.resolve("backup.db");
      List<Long> written = new ArrayList<>();
      List<Long> remaining = new ArrayList<>();

      Snapshot snapshot =
          client
              .maintenance()
              .snapshot(
                  client.connection().endpoints().get(0).endpoint(),
                  file,
                  (writtenBytes, remainingBytes) -> {
                    written.add(writtenBytes);
                    remaining.add(remainingBytes);
                  });

      assertThat(snapshot.file()).isEqualTo(file).hasSize(snapshot.size());
      assertThat(snapshot.size()).isGreaterThan(2_000_000);
      assertThat(snapshot.revision()).isEqualTo(Revision.of(21));
      assertThat(snapshot.version().isPresent()).isEqualTo(backend.version().isAtLeast(3, 6));
      assertThat(written).isSorted().endsWith(snapshot.size());
      assertThat(remaining).isSortedAccordingTo((a, b) -> Long.compare(b, a)).endsWith(0L);
      assertThat(folder).isDirectoryNotContaining("glob:**.part");
      assertThat(revisionByEtcd(file)).isEqualTo(snapshot.revision());
    }
  }

  @Test
  void theSnapshotRevisionMatchesTheRevisionOfTheRestoredCluster() {
    try (EtcdCluster etcd = backend.cluster().start();
        Etcd client = Etcd.builder().endpoints(etcd.endpoints()).build()) {
      KvClient kv = client.kv();
      Path file = folder.resolve("backup.db");
      Endpoint member = Endpoint.parse(etcd.member(0).endpoint());
      Supplier<Revision> backUp = () -> client.maintenance().snapshot(member, file).revision();
      assertThat(backUp.get()).as("without keys").isEqualTo(Revision.of(1));

      kv.put("kept", "");
      assertThat(backUp.get()).as("in less than a page").isEqualTo(revisionByEtcd(file));

      Op[] puts = new Op[100];
      Arrays.setAll(puts, i -> Op.put("many/" + i, "x".repeat(1_000)));
      for (int i = 0; i < 10; i++) {
        kv.txn(Txn.of(puts));
      }
      assertThat(backUp.get()).as("in a deep tree").isEqualTo(revisionByEtcd(file));

      Revision deleted = kv.delete(KeyRange.prefix("many/")).header().revision();
      assertThat(backUp.get()).as("after a delete").isEqualTo(deleted);

      kv.compact(deleted, compact -> compact.physical());
      assertThat(backUp.get()).as("after a compaction").isEqualTo(deleted);

      etcd.restore(file);
      assertThat(etcd.member(0).status().getHeader().getRevision()).isEqualTo(deleted.value());
    }
  }

  private Revision revisionByEtcd(Path file) {
    String status =
        backend
            .snapshotTool()
            .run(List.of("snapshot", "status", file.toString(), "--write-out=fields"));
    return Revision.of(Long.parseLong(status.replaceFirst("(?s).*\"Revision\" : (\\d+).*", "$1")));
  }

  @Test
  void aSnapshotOfALaggingMemberLacksUnappliedWrites() {
    assumeTrue(backend.isPartitionable(), "needs an etcd outside a container");
    try (EtcdCluster etcd = backend.cluster().members(3).partitionable().start();
        Etcd client = Etcd.builder().endpoints(etcd.endpoints()).build()) {
      EtcdMember behind = etcd.followers().get(0);
      behind.isolate();
      etcd.leader().etcdctl("put", "a", "b");

      Snapshot snapshot =
          client
              .maintenance()
              .snapshot(Endpoint.parse(behind.endpoint()), folder.resolve("backup.db"));

      assertThat(snapshot.revision()).isEqualTo(Revision.of(1));
    }
  }

  @Test
  void aMemberWithoutALeaderCreatesASnapshot() {
    try (EtcdCluster etcd = backend.cluster().members(3).start();
        Etcd client = Etcd.builder().endpoints(etcd.endpoints()).build()) {
      client.kv().put("a", "b");
      etcd.followers().forEach(EtcdMember::kill);
      EtcdMember alone =
          etcd.members().stream().filter(EtcdMember::isRunning).findAny().orElseThrow();
      await().until(() -> alone.status().getLeader() == 0);

      Snapshot snapshot =
          client
              .maintenance()
              .snapshot(Endpoint.parse(alone.endpoint()), folder.resolve("backup.db"));
      MemberStatus status = client.maintenance().status(Endpoint.parse(alone.endpoint()));

      assertThat(status.leader()).isEqualTo(MemberId.NONE);
      assertThat(snapshot.size()).isPositive();
    }
  }
}
