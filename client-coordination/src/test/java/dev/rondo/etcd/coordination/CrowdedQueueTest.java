package dev.rondo.etcd.coordination;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.testing.CapturedLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on simulated time the queues that do not fit into the first read. */
class CrowdedQueueTest extends TwoProcesses {
  @RegisterExtension final CapturedLog log = new CapturedLog();

  @Test
  void aLongQueueAmongForeignKeysAdmitsOneContenderAtATime() {
    putRecords("a");
    List<CompletableFuture<HeldLock>> queue = new ArrayList<>();
    for (int i = 0; i < 70; i++) {
      queue.add(queueFor((i % 2 == 0 ? first : second).lock("a")));
    }

    for (int i = 0; i < queue.size(); i++) {
      assertThat(queue).filteredOn(CompletableFuture::isDone).hasSize(i + 1);
      queue.get(i).join().close();
      cluster.advance(MOMENT);
    }
  }

  @Test
  void aLongQueueWithoutForeignKeysCausesNoWarning() {
    List<HeldLock> readers =
        Stream.generate(() -> first.readLock("a").acquire(FOREVER)).limit(40).toList();

    assertThat(second.lock("a").holders()).hasSameSizeAs(readers);
    assertThat(second.lock("a").tryAcquire()).isEmpty();
    assertThat(log.text()).doesNotContain("WARN");
  }

  @Test
  void anAcquisitionStartsOverIfEtcdCompactsWhileThePagesAreRead() {
    putRecords("a");
    first.lock("a").acquire(FOREVER).close(); // opens the session
    CompletableFuture<HeldLock> attempt = first.lock("a").acquireAsync(FOREVER);
    cluster.advance(Duration.ofMillis(1)); // sends the put
    process.pause();
    cluster.advance(MOMENT);
    assertThat(kv.get(KeyRange.prefix("a/")).count()).isEqualTo(21);
    assertThat(attempt).isNotDone();

    kv.compact(kv.put("b", "").header().revision());
    process.resume();

    assertThat(cluster.await(attempt).isHeld()).isTrue();
  }

  @Test
  void aLockForEachRecordCausesOnlyTenWarnings() {
    for (int i = 0; i < 15; i++) {
      kv.put("stock/" + i + "/count", "");
      first.lock("stock/" + i).acquire(FOREVER).close();
    }

    assertThat(log.text().lines().filter(line -> line.contains("shares its prefix"))).hasSize(10);
  }

  @Test
  void aFailedTryAcquireWritesNothingAgainOnceTheForeignKeysAreGone() {
    putRecords("a");
    first.lock("a").tryAcquire().orElseThrow().close();
    kv.delete(KeyRange.prefix("a/"));
    assertThat(first.lock("a").tryAcquire()).isPresent();
    var before = kv.get(KeyRange.prefix("a/")).header().revision();

    assertThat(first.lock("a").tryAcquire()).isEmpty();

    assertThat(kv.get(KeyRange.prefix("a/")).header().revision()).isEqualTo(before);
  }

  /** The key of a failed attempt would look like a holder, and make other attempts fail too. */
  @ParameterizedTest
  @ValueSource(ints = {1, 20})
  void aFailedTryAcquireAmongForeignKeysWritesNothing(int records) {
    IntStream.range(0, records).forEach(i -> kv.put("a/" + i, "record"));
    first.lock("a").tryAcquire().orElseThrow().close();
    second.lock("a").acquire(FOREVER);
    var before = kv.get(KeyRange.prefix("a/")).header().revision();

    assertThat(first.lock("a").tryAcquire()).isEmpty();

    assertThat(kv.get(KeyRange.prefix("a/")).header().revision()).isEqualTo(before);
  }

  @Test
  void aFirstTryAcquireWritesNothingIfTheHolderComesAfterManyForeignKeys() {
    kv.putAll(IntStream.range(0, 500).boxed().collect(toMap(i -> "a/!" + i, i -> "record")));
    second.lock("a").acquire(FOREVER);
    var before = kv.get(KeyRange.prefix("a/")).header().revision();

    assertThat(first.lock("a").tryAcquire()).isEmpty();

    assertThat(kv.get(KeyRange.prefix("a/")).header().revision()).isEqualTo(before);
  }

  @Test
  void anObserverOfManyCandidatesStartsAfterAFewRoundTrips() {
    kv.put("a/note", "");
    for (int i = 0; i < 200; i++) {
      var unused = second.election("a").campaignAsync("candidate " + i, FOREVER);
    }
    cluster.advance(TTL);
    Duration oneRead = cluster.time(() -> first.lock("b").holders());

    Duration start = cluster.time(() -> first.election("a").observe(leader -> {}));

    assertThat(start).isLessThan(oneRead.multipliedBy(20));
  }

  private void putRecords(String name) {
    for (int i = 0; i < 20; i++) {
      kv.put(name + "/" + i, "record");
    }
  }
}
