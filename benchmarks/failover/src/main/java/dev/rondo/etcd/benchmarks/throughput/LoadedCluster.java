package dev.rondo.etcd.benchmarks.throughput;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.benchmarks.load.DataSet;
import dev.rondo.etcd.benchmarks.load.LoadShape;
import dev.rondo.etcd.benchmarks.setup.MemberMetrics;
import dev.rondo.etcd.benchmarks.setup.SyncedDisks;
import dev.rondo.etcd.kv.CompactOptions;
import dev.rondo.etcd.testing.Closing;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Three members that sync their disks, with a Rondo client that prepares them for each turn. */
final class LoadedCluster implements AutoCloseable {
  private static final Duration COMPACTION_TIMEOUT = Duration.ofMinutes(2);

  private final EtcdCluster cluster;
  private final Etcd etcd;

  LoadedCluster(EtcdBackend backend) {
    this.cluster = SyncedDisks.cluster(backend).members(3).start();
    this.etcd = Etcd.builder().endpoints(cluster.endpoints()).build();
  }

  List<String> endpoints() {
    return cluster.endpoints();
  }

  /** Writes the keys of all callers, so that gets find them. */
  void fill(LoadShape shape) {
    Bytes value = Bytes.of(shape.value());
    IntStream.range(0, shape.callers())
        .mapToObj(caller -> etcd.kv().async().put(Bytes.of(LoadShape.key(caller)), value))
        .toList()
        .forEach(CompletableFuture::join);
  }

  /** Writes the keys of a data set. */
  void fill(DataSet data) {
    Bytes value = Bytes.utf8(data.value());
    Iterable<Map.Entry<Bytes, Bytes>> entries =
        () ->
            IntStream.range(0, data.size())
                .mapToObj(i -> Map.entry(Bytes.utf8(data.key(i)), value))
                .iterator();
    etcd.kv().with(call -> call.timeout(Duration.ofMinutes(20))).putAll(entries);
  }

  /** Restarts all members, which frees the memory that earlier requests have left in them. */
  void restart() {
    cluster.members().forEach(EtcdMember::stop);
    cluster.members().forEach(EtcdMember::restart);
    cluster.awaitHealthy(Duration.ofMinutes(5));
  }

  /** Returns the anonymous resident memory of each member, in bytes. Needs Linux. */
  long[] memory() {
    return cluster.members().stream().mapToLong(LoadedCluster::memory).toArray();
  }

  private static long memory(EtcdMember member) {
    try (var lines = Files.lines(Path.of("/proc/" + member.process().pid() + "/status"))) {
      String line = lines.filter(each -> each.startsWith("RssAnon:")).findAny().orElseThrow();
      return Long.parseLong(line.replaceAll("\\D", "")) * 1024;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the ids of the members, in the order of the endpoints. */
  List<Long> memberIds() {
    return cluster.members().stream().map(EtcdMember::id).toList();
  }

  MemberRequests requests() {
    return new MemberRequests(cluster.members().stream().map(LoadedCluster::requests).toList());
  }

  private static long requests(EtcdMember member) {
    return new MemberMetrics(member.metrics())
        .sumsBy("grpc_server_handled_total", "grpc_service")
        .getOrDefault("etcdserverpb.KV", 0.0)
        .longValue();
  }

  /** Moves the leadership to {@code member}, unless it is the leader already. */
  void lead(long member) {
    if (cluster.awaitLeader().id() != member) {
      etcd.maintenance().moveLeader(MemberId.of(member));
      cluster.awaitHealthy(Duration.ofSeconds(10));
    }
  }

  /** Removes all old revisions, and waits until one member has deleted them from its disk. */
  void compact() {
    // The put makes a new revision, because etcd refuses to compact the same one twice.
    var now = etcd.kv().put(Bytes.utf8("compacted"), Bytes.utf8("")).header().revision();
    etcd.kv().with(call -> call.timeout(COMPACTION_TIMEOUT)).compact(now, CompactOptions::physical);
  }

  @Override
  public void close() {
    Closing.all(List.of(etcd::close, cluster::close));
  }
}
