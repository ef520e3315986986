package dev.rondo.etcd.integration.watch;

import static dev.rondo.etcd.integration.rig.ClusterTrait.PARTITIONABLE;
import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.integration.RecordedEvents;
import dev.rondo.etcd.integration.rig.FaultRig;
import dev.rondo.etcd.integration.rig.FaultSchedule;
import dev.rondo.etcd.integration.rig.WithFaultRig;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.kv.cache.CacheSnapshot;
import dev.rondo.etcd.kv.cache.CacheState;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests a cache while members are killed, frozen or isolated, or lose the connections of their
 * clients.
 */
@WithFaultRig
@Timeout(300)
@FullRun.Scenarios
class CacheUnderFaultsTest {
  private static final KeyRange RANGE = KeyRange.prefix("key-");
  private static final int WRITERS = 2;

  @Parameter @AutoClose FaultRig rig;

  private final AtomicInteger writes = new AtomicInteger();

  static long[] seeds() {
    return LongStream.rangeClosed(1, Lengths.of(1, 5)).toArray();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void everySnapshotMatchesTheStoreAtItsRevision(long seed) throws Exception {
    rig.start(PARTITIONABLE);
    Etcd client = rig.connect();
    Random random = new Random(seed);
    Revision first = client.kv().put("key-0", "first").header().revision();
    KvClient patient = client.kv().with(call -> call.timeout(PATIENCE));
    try (KeyCache cache = patient.cache(RANGE)) {
      List<CacheSnapshot> seen = new ArrayList<>();
      var reader = new FutureTask<>(() -> read(cache, seen), null);
      new Thread(reader).start();
      KvClient hasty = client.kv().with(call -> call.timeout(Duration.ofMillis(1_500)));
      Random ofWrites = new Random(random.nextLong());

      new FaultSchedule(rig, random)
          .run(
              ofSeconds(Lengths.of(2, 60)),
              Collections.nCopies(WRITERS, () -> write(hasty, cache, ofWrites)));
      Revision last = patient.put("key-0", "last").header().revision();
      CacheSnapshot end = cache.awaitRevision(last);
      reader.get();

      assertThat(end.map().values())
          .containsExactlyElementsOf(
              patient.scan(RANGE, scan -> scan.revision(end.revision())).stream().toList());
      requireTruth(seen, RecordedEvents.replay(patient, RANGE, first, last));
      assertThat(cache.end()).isEmpty();
      await().until(() -> cache.state() == CacheState.ACTIVE);
      System.out.printf(
          "[figure] %s, seed %d, %d writes, %d states of the cache%n",
          rig, seed, writes.get(), seen.size());
    }
  }

  /** Records each new snapshot of the cache, until the last write is in it. */
  private void read(KeyCache cache, List<CacheSnapshot> seen) {
    CacheSnapshot now = cache.snapshot();
    seen.add(now);
    while (!now.get("key-0").orElseThrow().value().utf8().equals("last")) {
      CacheSnapshot next = cache.awaitRevision(now.revision().next());
      assertThat(next.revision()).isGreaterThan(now.revision());
      assertThat(cache.revision()).isGreaterThanOrEqualTo(next.revision());
      now = next;
      seen.add(now);
    }
  }

  private void write(KvClient hasty, KeyCache cache, Random random) {
    int i = writes.getAndIncrement();
    String key = "key-" + (1 + random.nextInt(5));
    String other = "key-" + (6 + random.nextInt(5));
    try {
      Revision written =
          random.nextInt(4) == 0
              ? hasty.delete(key).header().revision()
              : hasty
                  .txn(Txn.of(Op.put(key, "value " + i), Op.put(other, "value " + i)))
                  .header()
                  .revision();

      assertThat(cache.awaitRevision(written).revision()).isGreaterThanOrEqualTo(written);
    } catch (EtcdException e) {
      // Writes may fail during faults. The cache must not, because its timeout is much longer.
      if (e.operation().equals("cache")) {
        throw e;
      }
    }
  }

  private void requireTruth(List<CacheSnapshot> seen, List<WatchEvent> history) {
    NavigableMap<Bytes, KeyValue> state = new TreeMap<>();

    int next = 0;
    for (CacheSnapshot snapshot : seen) {
      while (next < history.size()
          && history.get(next).revision().compareTo(snapshot.revision()) <= 0) {
        if (history.get(next) instanceof WatchEvent.Put put) {
          state.put(put.kv().key(), put.kv());
        } else if (history.get(next) instanceof WatchEvent.Delete delete) {
          state.remove(delete.key());
        }
        next++;
      }
      assertThat(snapshot.map().values())
          .as("at revision " + snapshot.revision())
          .containsExactlyElementsOf(state.values());
    }
  }
}
