package dev.rondo.etcd.integration.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.integration.RecordedEvents;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests watches on a member that was isolated for so long that it must load a snapshot from the
 * leader.
 */
@Timeout(120)
@FullRun.Scenarios
class WatchSnapshotTest {
  private static final Duration LONG_WAIT = Duration.ofSeconds(60);

  /** More than 5,000, because etcd 3.4 always keeps so many entries of its log. */
  private static final int WRITES = 6_000;

  private static final int AT_A_TIME = 100;
  private static final String VALUE = "x".repeat(1_000);

  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#partitionable")
  void aWatchReceivesTheFullHistoryFromAFollowerThatCaughtUpByRaftSnapshot(EtcdBackend backend)
      throws IOException {
    var heard = new RecordedEvents();
    var later = new RecordedEvents();
    try (EtcdCluster cluster =
        backend.cluster().members(3).partitionable().flag("--snapshot-count=500").start()) {
      EtcdMember follower = cluster.followers().get(0);
      List<String> others =
          cluster.members().stream()
              .filter(member -> member != follower)
              .map(EtcdMember::endpoint)
              .toList();
      try (Etcd behind = Etcd.builder().endpoints(follower.endpoint()).build();
          Etcd ahead = Etcd.builder().endpoints(others).build()) {
        Revision first = ahead.kv().put("key/0", VALUE).header().revision();
        behind.kv().watch(KeyRange.prefix("key/"), options -> options.startRevision(first), heard);
        heard.awaitChanges(1);

        follower.isolate();
        write(ahead);
        follower.heal();
        cluster.awaitHealthy(LONG_WAIT);
        behind.kv().watch(KeyRange.prefix("key/"), options -> options.startRevision(first), later);

        Revision last = ahead.kv().put("key/end", VALUE).header().revision();
        await().atMost(LONG_WAIT).until(() -> hasTold(later, last));
        await().atMost(LONG_WAIT).until(() -> hasTold(heard, last));
        assertThat(heard.ends).isEmpty();
      }
      if (backend.isReal()) {
        assertThat(Files.readString(follower.log())).contains("applied snapshot");
      }
    }

    List<String> all =
        Stream.concat(IntStream.range(0, WRITES).mapToObj(Integer::toString), Stream.of("end"))
            .map(key -> "key/" + key + "=" + VALUE)
            .toList();
    assertThat(Set.copyOf(later.told())).as("events of the later watch").hasSameElementsAs(all);
    assertThat(heard.changes()).isEqualTo(later.changes());
  }

  private static boolean hasTold(RecordedEvents heard, Revision revision) {
    return !heard.batches.isEmpty()
        && heard.batches.get(heard.batches.size() - 1).revision().compareTo(revision) >= 0;
  }

  /**
   * Writes {@link #AT_A_TIME} keys at a time, because with more, a member on a busy machine may
   * appear unresponsive. A key may be written twice.
   */
  private static void write(Etcd client) {
    AsyncKvClient kv = client.kv().with(call -> call.timeout(LONG_WAIT).idempotent(true)).async();
    var puts = new ArrayList<CompletableFuture<?>>();
    for (int i = 1; i < WRITES; i++) {
      puts.add(kv.put("key/" + i, VALUE));
      if (puts.size() == AT_A_TIME) {
        puts.forEach(CompletableFuture::join);
        puts.clear();
      }
    }
    puts.forEach(CompletableFuture::join);
  }
}
