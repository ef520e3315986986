package dev.rondo.etcd.companion;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.wire.CompactionRequest;
import dev.rondo.etcd.wire.DefragmentRequest;
import java.io.File;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Large values: a journal of few entries takes much space. */
@Timeout(120)
@Slow
@FullRun.Heavy
class DiskUseTest {
  private static final int MB = 1 << 20;

  @TempDir private Path directory;

  @Test
  void diskUseStaysBoundedWhenValuesAreOverwritten() {
    overwrite(80);

    assertThat(megabytes()).isLessThan(40); // at most 32 since the last snapshot, and the snapshot
  }

  @Test
  void diskUseStaysBoundedAcrossRestarts() {
    overwrite(25);
    overwrite(25);

    assertThat(megabytes()).isLessThan(40);
  }

  @Test
  void defragmentationReclaimsTheSpaceOfCompactedRevisions() {
    overwrite(10);

    try (var cluster = start();
        var client = CompanionClient.of(cluster.member(0))) {
      client.maintenance().defragment(DefragmentRequest.getDefaultInstance());

      assertThat(megabytes()).isOne();
    }
  }

  private CompanionCluster start() {
    return CompanionCluster.builder().dataDir(directory).fsync(false).start();
  }

  /** Puts that many values of 1 MB at one key, and compacts after every fifth. */
  private void overwrite(int times) {
    var put =
        CompanionClient.put("key").toBuilder().setValue(ByteString.copyFrom(new byte[MB])).build();
    try (var cluster = start();
        var client = CompanionClient.of(cluster.member(0))) {
      for (int i = 1; i <= times; i++) {
        long revision = client.kv().put(put).getHeader().getRevision();
        if (i % 5 == 0) {
          client.kv().compact(CompactionRequest.newBuilder().setRevision(revision).build());
        }
      }
    }
  }

  private long megabytes() {
    return Stream.of(directory.toFile().listFiles()).mapToLong(File::length).sum() / MB;
  }
}
