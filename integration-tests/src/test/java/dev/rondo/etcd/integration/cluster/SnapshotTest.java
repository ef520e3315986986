package dev.rondo.etcd.integration.cluster;

import static dev.rondo.etcd.testing.MissingPrerequisite.assumeVersion;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.cluster.MemberAdded;
import dev.rondo.etcd.cluster.maintenance.MemberStatus;
import dev.rondo.etcd.cluster.maintenance.Snapshot;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.integration.WireMember;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.wire.AlarmRequest;
import dev.rondo.etcd.wire.AlarmType;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.support.Util;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ref.WeakReference;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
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
  @RegisterExtension final CapturedLog log = new CapturedLog();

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
      Supplier<Revision> backUp =
          () -> {
            try (Etcd backup = Etcd.builder().endpoints(etcd.endpoints()).build()) {
              // The stream form fails unless it finds the revision too.
              backup.maintenance().snapshot(member, OutputStream.nullOutputStream());
              return backup.maintenance().snapshot(member, file).revision();
            }
          };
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
      assertThat(backUp.get()).as("after a restore").isEqualTo(deleted);

      if (backend.version().isAtLeast(3, 6)) {
        etcd.restore(file, "--bump-revision=1000", "--mark-compacted");
        assertThat(backUp.get().value()).as("after a bump").isGreaterThan(1000);
      }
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
  void aPartitionedMemberDoesNotReplaceAGoodBackup() throws IOException {
    assumeTrue(backend.isPartitionable(), "needs an etcd outside a container");
    try (EtcdCluster etcd = backend.cluster().members(3).partitionable().start();
        Etcd client = Etcd.builder().endpoints(etcd.endpoints()).build()) {
      EtcdMember leader = etcd.leader();
      EtcdMember behind = etcd.followers().get(0);
      behind.isolate();
      leader.etcdctl("put", "a", "b");
      Path file = folder.resolve("backup.db");
      Snapshot good = client.maintenance().snapshot(Endpoint.parse(leader.endpoint()), file);
      byte[] contents = Files.readAllBytes(file);
      Endpoint partitioned = Endpoint.parse(behind.endpoint());
      await().until(() -> behind.status().getLeader() == 0);

      assertThatThrownBy(() -> client.maintenance().snapshot(partitioned, file))
          .hasMessageContaining("take the snapshot from another member");
      try (Etcd onlyBehind = Etcd.builder().endpoints(behind.endpoint()).build()) {
        assertThatThrownBy(() -> onlyBehind.maintenance().snapshot(partitioned, file))
            .hasMessageContaining("save it to another file");
      }

      assertThat(file).hasBinaryContent(contents);
      assertThat(folder).isDirectoryNotContaining("glob:**.part");
      assertThat(good.mayBeOld()).isFalse();
    }
  }

  @Test
  void theBridgeTakesItsSnapshotsFromAMemberThatIsUpToDate() throws IOException {
    assumeTrue(backend.isPartitionable(), "needs an etcd outside a container");
    try (EtcdCluster etcd = backend.cluster().members(3).partitionable().start();
        Client client = Client.builder().endpoints(Util.toURIs(etcd.endpoints())).build()) {
      EtcdMember leader = etcd.leader();
      client.getClusterClient().listMember().join();
      etcd.followers().get(0).isolate();
      leader.etcdctl("put", "a", "b");

      for (int i = 0; i < 6; i++) {
        assertThat(revisionByEtcd(backUp(client))).isEqualTo(Revision.of(2));
      }
    }
  }

  private Path backUp(Client client) throws IOException {
    Path file = folder.resolve("bridge.db");
    try (OutputStream out = Files.newOutputStream(file)) {
      client.getMaintenanceClient().snapshot(out).join();
    }
    return file;
  }

  @Test
  void theJetcdBridgeKeepsNoReferenceToAFinishedStream() {
    try (EtcdCluster etcd = backend.cluster().start();
        Client bridge = Client.builder().endpoints(etcd.member(0).endpoint()).build()) {
      WeakReference<OutputStream> out = backUpIntoMemory(bridge);

      await()
          .until(
              () -> {
                System.gc();
                return out.get() == null;
              });
    }
  }

  private static WeakReference<OutputStream> backUpIntoMemory(Client bridge) {
    OutputStream out = new ByteArrayOutputStream();
    bridge.getMaintenanceClient().snapshot(out).join();
    return new WeakReference<>(out);
  }

  @Test
  void aBackupFromALaggingMemberBehindAProxyIsNotSaved() {
    assumeTrue(backend.isPartitionable(), "needs an etcd outside a container");
    try (EtcdCluster etcd = backend.cluster().members(3).partitionable().start()) {
      EtcdMember leader = etcd.leader();
      EtcdMember behind = etcd.followers().get(0);
      behind.isolate();
      leader.etcdctl("put", "a", "b");
      ManagedChannel lagging =
          ManagedChannelBuilder.forTarget(Endpoint.parse(behind.endpoint()).authority())
              .usePlaintext()
              .build();
      // Routes like an L7 load balancer that happens to choose the lagging member for snapshots.
      ClientInterceptor proxy =
          new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
              boolean isSnapshot = method.getFullMethodName().endsWith("/Snapshot");
              return (isSnapshot ? lagging : next).newCall(method, options);
            }
          };
      try (Etcd client =
          Etcd.builder()
              .endpoints(leader.endpoint())
              .grpc(GrpcTuning.builder().interceptor(proxy).build())
              .build()) {
        Endpoint endpoint = Endpoint.parse(leader.endpoint());

        assertThatThrownBy(() -> client.maintenance().snapshot(endpoint, folder.resolve("a.db")))
            .hasMessageContaining("A proxy may have chosen a lagging member");
        assertThatThrownBy(
                () -> client.maintenance().snapshot(endpoint, OutputStream.nullOutputStream()))
            .hasMessageContainingAll("A proxy may have chosen a lagging member", "be discarded");

        assertThat(folder).isEmptyDirectory();
      } finally {
        lagging.shutdownNow();
      }
    }
  }

  @Test
  void aLearnerCreatesASnapshotThatIsUpToDate() {
    assumeVersion(backend.version().isAtLeast(3, 6), "3.6 or newer");
    try (EtcdCluster etcd = backend.cluster().flag(Replacements.LAX).start();
        Etcd client = Etcd.builder().endpoints(etcd.endpoints()).build()) {
      MemberAdded added = client.cluster().addLearner(URI.create(etcd.newPeerUrl()));
      EtcdMember learner = Replacements.startServer(etcd, added.member(), added.members());
      learner.awaitReady();
      client.connection().replaceEndpoints(etcd.endpoints());
      Revision written = client.kv().put("a", "b").header().revision();

      Snapshot snapshot =
          client.maintenance().snapshotOfMember(added.member().id(), folder.resolve("backup.db"));

      assertThat(snapshot.revision()).isEqualTo(written);
      assertThat(snapshot.mayBeOld()).isFalse();
    }
  }

  @Test
  void aCorruptAlarmDoesNotHideTheQuorum() {
    try (EtcdCluster etcd = backend.cluster().start();
        WireMember wire = WireMember.of(etcd.member(0).endpoint())) {
      var unused =
          wire.maintenance()
              .alarm(
                  AlarmRequest.newBuilder()
                      .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                      .setAlarm(AlarmType.CORRUPT)
                      .setMemberID(etcd.member(0).id())
                      .build());
      try (Etcd client = Etcd.builder().endpoints(etcd.endpoints()).build()) {
        await().until(() -> !client.maintenance().knownAlarms().isEmpty());

        Snapshot snapshot =
            client
                .maintenance()
                .snapshot(Endpoint.parse(etcd.member(0).endpoint()), folder.resolve("backup.db"));

        assertThat(snapshot.mayBeOld()).isFalse();
      }
    }
  }

  @Test
  void aClientThatHasLoggedInCanRescueTheDataWithoutAQuorum() {
    try (EtcdCluster etcd = Guarded.unguarded(backend.cluster().members(3));
        Etcd root = Guarded.guard(etcd).root()) {
      EtcdMember alone = etcd.leader();
      Endpoint endpoint = Endpoint.parse(alone.endpoint());
      Path file = folder.resolve("backup.db");
      List<EtcdMember> others = etcd.followers();
      assertThat(root.maintenance().snapshot(endpoint, file).mayBeOld()).isFalse();

      others.forEach(EtcdMember::kill);

      assertThat(root.maintenance().snapshot(endpoint, file).mayBeOld()).isTrue();
    }
  }

  @Test
  void aMemberWithoutALeaderCreatesASnapshotThatMayBeOld() throws IOException {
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
      assertThat(snapshot.mayBeOld()).isTrue();
      try (Client bridge = Client.builder().endpoints(alone.endpoint()).build()) {
        assertThat(revisionByEtcd(backUp(bridge))).isEqualTo(snapshot.revision());
        assertThat(log.text()).contains("the snapshot may lack acknowledged writes");
      }
    }
  }
}
