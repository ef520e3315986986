package dev.rondo.etcd.companion.http;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.companion.engine.Engine;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.StatusResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** {@code /metrics}: figures of a member in Prometheus' text format, under etcd's names. */
record MetricsPage(Engine engine) implements StatusPage {
  private static final Map<String, String> HEADERS =
      Map.of("content-type", "text/plain; version=0.0.4; charset=utf-8");
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  @Override
  public CompletableFuture<HttpReply> render(Map<String, List<String>> parameters) {
    var countAll =
        RangeRequest.newBuilder()
            .setKey(ZERO)
            .setRangeEnd(ZERO)
            .setCountOnly(true)
            .setSerializable(true);
    return engine
        .range(countAll.build())
        .thenCombine(
            engine.status(),
            (keys, status) -> server(status) + store(status, keys.getCount()) + process())
        .thenApply(
            text -> new HttpReply(HttpResponseStatus.OK, HEADERS, ByteString.copyFromUtf8(text)));
  }

  private String server(StatusResponse status) {
    return label("etcd_cluster_version", "cluster_version", VersionPage.MINOR_VERSION)
        + label("etcd_server_version", "server_version", Engine.VERSION)
        + label("etcd_server_id", "server_id", Long.toHexString(engine.id()))
        + gauge("etcd_server_has_leader", status.getLeader() != 0 ? 1 : 0)
        + gauge("etcd_server_is_leader", status.getLeader() == engine.id() ? 1 : 0)
        + gauge("etcd_server_is_learner", status.getIsLearner() ? 1 : 0)
        + gauge("etcd_server_proposals_committed_total", status.getRaftIndex())
        + gauge("etcd_server_proposals_applied_total", status.getRaftAppliedIndex())
        + gauge("etcd_server_quota_backend_bytes", engine.quota());
  }

  private String store(StatusResponse status, long keys) {
    return gauge("etcd_mvcc_db_total_size_in_bytes", status.getDbSize())
        + gauge("etcd_mvcc_db_total_size_in_use_in_bytes", status.getDbSizeInUse())
        + gauge("etcd_debugging_mvcc_keys_total", keys)
        + gauge("etcd_debugging_mvcc_current_revision", status.getHeader().getRevision())
        + gauge("etcd_debugging_mvcc_compact_revision", engine.store().compactRevision());
  }

  /** Returns the figures of the JVM, which all members share, as far as the system tells them. */
  private static String process() {
    var info = ProcessHandle.current().info();
    var text = new StringBuilder();
    info.startInstant()
        .ifPresent(
            start -> text.append(gauge("process_start_time_seconds", start.getEpochSecond())));
    info.totalCpuDuration()
        .ifPresent(
            cpu ->
                text.append(
                    metric("process_cpu_seconds_total", "counter", "", cpu.toMillis() / 1000.0)));
    residentBytes().ifPresent(bytes -> text.append(gauge("process_resident_memory_bytes", bytes)));
    return text.toString();
  }

  private static Optional<Long> residentBytes() {
    try {
      return Files.readAllLines(Path.of("/proc/self/status")).stream()
          .filter(line -> line.startsWith("VmRSS:"))
          .map(line -> 1024 * Long.parseLong(line.replaceAll("\\D", "")))
          .findAny();
    } catch (IOException notLinux) {
      return Optional.empty();
    }
  }

  private static String label(String name, String label, String value) {
    return metric(name, "gauge", "{" + label + "=\"" + value + "\"}", 1);
  }

  private static String gauge(String name, long value) {
    return metric(name, "gauge", "", value);
  }

  private static String metric(String name, String type, String labels, Number value) {
    return "# TYPE %s %s\n%s%s %s\n".formatted(name, type, name, labels, value);
  }
}
