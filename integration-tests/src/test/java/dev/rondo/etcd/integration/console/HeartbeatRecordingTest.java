package dev.rondo.etcd.integration.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.activity.CallRecording;
import dev.rondo.etcd.companion.activity.RecordedCall;
import dev.rondo.etcd.kv.watch.Watch;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/**
 * Tests that recordings, and so the console and the drill, take no heartbeat for a program's call.
 */
class HeartbeatRecordingTest {
  @Test
  void recordsAGetOfAWatchedKeyButNotWatchHeartbeats() {
    try (CompanionCluster cluster = CompanionCluster.builder().members(1).start();
        Etcd etcd =
            Etcd.builder()
                .endpoints(cluster.endpoints())
                .heartbeat(Duration.ofMillis(100))
                .build()) {
      etcd.kv().put("key", "value");
      etcd.kv().get("key"); // the client knows the term now, so the watch needs no read
      Watch watch = etcd.kv().watch(KeyRange.key("key"), batch -> {});

      try (CallRecording recording = cluster.recordCalls()) {
        long start = System.nanoTime();
        await("a heartbeat")
            .until(() -> watch.staleness().toNanos() < System.nanoTime() - start - 100_000_000);
        etcd.kv().get("key");

        assertThat(recording.takeEnded()).map(RecordedCall::method).containsExactly("Range");
      }
    }
  }
}
