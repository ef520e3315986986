package dev.rondo.etcd.companion.program;

import dev.rondo.etcd.companion.CompanionClusterBuilder;
import dev.rondo.etcd.files.GoSyntax;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The flags for where data is kept, and how much of it. */
final class StorageFlags {
  private enum CompactionMode {
    PERIODIC,
    REVISION
  }

  @Option(
      names = "--data-dir",
      paramLabel = "FOLDER",
      description = "Keep the data of all members here. Default: in memory only.")
  private String dataDir = "";

  @Option(
      names = "--unsafe-no-fsync",
      description = "Do not force writes to the disk. A power cut may lose them.")
  private boolean noFsync;

  @Option(
      names = "--quota-backend-bytes",
      paramLabel = "BYTES",
      description = "Maximum size of a member's store. Default: derived from the heap size.")
  private long quota;

  @Option(
      names = "--auto-compaction-mode",
      paramLabel = "MODE",
      description = "periodic or revision. Default: periodic.")
  private CompactionMode mode = CompactionMode.PERIODIC;

  @Option(
      names = "--auto-compaction-retention",
      paramLabel = "AMOUNT",
      description =
          "How much history to keep: a number of hours or a duration such as 30m (periodic mode),"
              + " or a number of revisions (revision mode). Default: all.")
  private String retention = "0";

  @Option(
      names = "--snapshot-count",
      paramLabel = "N",
      description = "Log entries between two snapshots. Default: 20000.")
  private int snapshotCount;

  /** As in etcd, 0 and the empty string stand for the defaults. */
  void configure(CompanionClusterBuilder cluster, Findings findings) {
    if (!dataDir.isEmpty()) {
      findings.check(() -> cluster.dataDir(Path.of(dataDir)).fsync(!noFsync));
    }
    if (quota == 0) {
      cluster.quotaFromHeap();
    } else {
      findings.check(() -> cluster.quota(quota));
    }
    if (snapshotCount != 0) {
      findings.check(() -> cluster.snapshotEntries(snapshotCount));
    }
    if (!retention.matches("0*|0[hms]")) {
      findings.check(() -> configureCompaction(cluster));
    }
  }

  private void configureCompaction(CompanionClusterBuilder cluster) {
    boolean isNumber = retention.matches("\\d{1,18}");
    var time = isNumber ? retention + "h" : retention;
    if (mode == CompactionMode.REVISION && isNumber) {
      cluster.autoCompactKeeping(Long.parseLong(retention));
    } else if (mode == CompactionMode.PERIODIC && GoSyntax.isDuration(time)) {
      cluster.autoCompactOlderThan(GoSyntax.duration(time));
    } else {
      var expected =
          mode == CompactionMode.REVISION
              ? "a number of revisions"
              : "a number of hours or a duration such as 30m";
      throw new IllegalArgumentException(
          "--auto-compaction-retention must be " + expected + ", but was " + retention);
    }
  }

  /** Says whether and where data is kept. */
  String describe() {
    if (dataDir.isEmpty()) {
      return "in memory, lost when this process ends; --data-dir keeps it";
    }
    var folder = Path.of(dataDir).toAbsolutePath().normalize();
    return "kept in " + folder + (noFsync ? ", without fsync: a power cut may lose writes" : "");
  }
}
