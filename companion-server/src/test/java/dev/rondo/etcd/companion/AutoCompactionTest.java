package dev.rondo.etcd.companion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.wire.RangeRequest;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
@Slow
class AutoCompactionTest {
  @Test
  void compactsRevisionsOlderThanTheRetention() {
    var retention = Duration.ofMillis(300);
    try (var cluster =
            CompanionCluster.builder().members(3).autoCompactOlderThan(retention).start();
        var client = CompanionClient.of(cluster.member(1))) {
      client.put("key", "old");
      long replaced = System.nanoTime();
      client.put("key", "new");

      awaitCompacted(client, 2);

      assertThat(Duration.ofNanos(System.nanoTime() - replaced)).isGreaterThanOrEqualTo(retention);
      assertThat(client.get("key")).isEqualTo("new");
    }
  }

  @Test
  void keepsTheNewestRevisions(@TempDir Path directory) {
    var builder = CompanionCluster.builder().dataDir(directory);
    try (var cluster = builder.start();
        var client = CompanionClient.of(cluster.member(0))) {
      for (int revision = 2; revision <= 10; revision++) {
        client.put("key", "value");
      }
    }

    try (var cluster = builder.autoCompactKeeping(3).start();
        var client = CompanionClient.of(cluster.member(0))) {
      awaitCompacted(client, 6);

      assertThat(client.kv().range(at(7)).getCount()).isOne();
    }
  }

  @ParameterizedTest
  @CsvSource({"PT0.001S, PT0.1S, 1", "PT1H, PT1H, 1", "PT90M, PT45M, 2", "PT72H, PT1H, 72"})
  void compactsAtLeastOnceAnHour(Duration retention, Duration interval, long intervals) {
    assertThat(AutoCompaction.olderThan(retention))
        .isEqualTo(new AutoCompaction(interval, intervals, 0));
  }

  @Test
  void rejectsARetentionOfZero() {
    var builder = CompanionCluster.builder();

    assertThatThrownBy(() -> builder.autoCompactKeeping(0))
        .hasMessage("revisions must be at least 1, but was 0");
    assertThatThrownBy(() -> builder.autoCompactOlderThan(Duration.ZERO))
        .hasMessage("retention must be positive, but was 0 s");
  }

  private static void awaitCompacted(CompanionClient client, long revision) {
    await()
        .untilAsserted(
            () ->
                assertThatThrownBy(() -> client.kv().range(at(revision)))
                    .hasMessageContaining("has been compacted"));
  }

  private static RangeRequest at(long revision) {
    return CompanionClient.range("key").toBuilder().setRevision(revision).build();
  }
}
