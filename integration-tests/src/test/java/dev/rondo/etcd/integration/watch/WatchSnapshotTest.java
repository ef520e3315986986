package dev.rondo.etcd.integration.watch;

import static dev.rondo.etcd.testing.fault.Fault.ISOLATED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.integration.FaultRig;
import dev.rondo.etcd.integration.RecordedEvents;
import dev.rondo.etcd.integration.WithFaultRig;
import dev.rondo.etcd.kv.AsyncKvClient;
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
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;

/**
 * Tests watches on a member that was isolated for so long that it must load a snapshot from the
 * leader.
 */
@WithFaultRig
@Timeout(120)
@FullRun.Scenarios
class WatchSnapshotTest {
  private static final Duration LONG_WAIT = Duration.ofSeconds(60);

  /** More than 5,000, because etcd 3.4 always keeps so many entries of its log. */
  private static final int WRITES = 6_000;

  private static final int AT_A_TIME = 100;
  private static final String VALUE = "x".repeat(1_000);

  @Parameter @AutoClose FaultRig rig;

  @Test
  void aWatchOfOldRevisionsHearsAllFromAFollowerThatWasRestoredFromASnapshot() throws IOException {
    var heard = new RecordedEvents();
    var later = new RecordedEvents();
    EtcdCluster cluster = rig.start(rig.members(ISOLATED).flag("--snapshot-count=500"));
    EtcdMember follower = cluster.followers().get(0);
    Etcd behind = rig.connect(follower);
    Etcd ahead = rig.connect(rig.others(follower));
    Revision first = ahead.kv().put("key/0", VALUE).header().revision();
    behind.kv().watch(KeyRange.prefix("key/"), options -> options.startRevision(first), heard);
    heard.awaitChanges(1);

    rig.during(ISOLATED, List.of(follower), () -> write(ahead));
    cluster.awaitHealthy(LONG_WAIT);
    behind.kv().watch(KeyRange.prefix("key/"), options -> options.startRevision(first), later);

    Revision last = ahead.kv().put("key/end", VALUE).header().revision();
    await().atMost(LONG_WAIT).until(() -> hasTold(later, last));
    await().atMost(LONG_WAIT).until(() -> hasTold(heard, last));
    assertThat(heard.ends).isEmpty();
    if (rig.backend().isReal()) {
      assertThat(Files.readString(follower.log())).contains("applied snapshot");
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
