package dev.rondo.etcd.kv.watch.stream;

import static dev.rondo.etcd.kv.watch.stream.FakeWatchServer.failure;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchOptions;
import dev.rondo.etcd.kv.watch.WatchState;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests watches on a store whose revision goes back because it is restored from a backup. */
class RestoreCheckTest {
  private final WatchFixture given = new WatchFixture();
  private final FakeWatchServer server = given.server;
  private final WatchFixture.RecordingWatchListener recordingWatchListener =
      new WatchFixture.RecordingWatchListener();

  private void restore(long revision) {
    given.store.restore(revision);
    server.stream().end(failure(Code.UNAVAILABLE));
    given.advance(ofMillis(20));
  }

  @Test
  void aWatchEndsWithStoreReplacedAndTheRestoredRevision() {
    given.watch(recordingWatchListener);
    given.put("a");
    given.put("b");

    restore(2);

    assertThat(recordingWatchListener.ends)
        .containsExactly(new WatchEnd.StoreReplaced(Revision.of(2)));
    assertThat(server.open()).isEmpty();
    assertThat(given.time.waiting()).isZero();
  }

  @Test
  void aResyncingWatchDeliversTheRestoredContentsAndContinues() {
    Watch watch = given.watch(recordingWatchListener, WatchOptions::resyncWhenCompacted);
    given.put("a");
    given.put("b");

    restore(2);

    assertThat(recordingWatchListener.notices(WatchEvent.Resynced.class))
        .singleElement()
        .satisfies(
            all ->
                assertThat(all.kvs()).singleElement().matches(kv -> kv.key().utf8().equals("a")));
    assertThat(watch.revision()).isEqualTo(Revision.of(2));
    given.put("c");
    assertThat(watch.revision()).isEqualTo(Revision.of(3));
    assertThat(watch.state()).isEqualTo(WatchState.ACTIVE);
  }

  @Test
  void oneReadDetectsTheRestoreForAllWatches() {
    var others = new WatchFixture.RecordingWatchListener();
    given.watch(recordingWatchListener);
    given.watch(others);
    given.put("a");
    server.reads.clear();

    restore(1);

    assertThat(recordingWatchListener.ends).hasSize(1);
    assertThat(others.ends).hasSize(1);
    assertThat(server.reads).hasSize(1);
  }

  @Test
  void aFailedCheckIsRetried() {
    given.watch(recordingWatchListener);
    given.put("a");
    server.readFailures.add(failure(Code.UNAVAILABLE));

    restore(1);
    assertThat(recordingWatchListener.ends).isEmpty();
    given.advance(ofSeconds(1));

    assertThat(recordingWatchListener.ends).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"UNAVAILABLE, 1", "PERMISSION_DENIED, 2"})
  void holdsBackEventsAfterAFailedCheckOnlyIfTheFailureIsTemporary(Code code, int delivered) {
    given.watch(recordingWatchListener);
    given.put("a");
    server.readFailures.add(failure(code));
    restore(1);

    given.put("restored");
    given.put("at the watch's next revision");

    assertThat(recordingWatchListener.changes()).hasSize(delivered);
  }

  @Test
  void aDeniedCheckIsRetriedWithTheKeyOfAnotherWatch() {
    CompletableFuture<?> unused = given.kv.watch(KeyRange.key("a"), recordingWatchListener);
    unused = given.kv.watch(KeyRange.key("b"), recordingWatchListener);
    given.run();
    given.put("a");
    given.put("b");
    server.reads.clear();
    server.readFailures.add(failure(Code.PERMISSION_DENIED));

    restore(1);
    given.advance(ofSeconds(1));

    assertThat(server.reads)
        .extracting(read -> read.getKey().toStringUtf8())
        .containsExactly("a", "b");
    assertThat(recordingWatchListener.ends).hasSize(2);
  }

  @Test
  void aWatchWithAFutureStartRevisionTriggersNoCheck() {
    given.watch(recordingWatchListener, options -> options.startRevision(Revision.of(100)));
    server.stream().end(failure(Code.UNAVAILABLE));
    given.advance(ofMillis(20));

    assertThat(server.reads).isEmpty();
    assertThat(recordingWatchListener.ends).isEmpty();
  }

  @Test
  void backsOffAfterFailedReads() {
    given.watch(recordingWatchListener);
    given.put("a");
    server.reads.clear();
    server.readFailures.addAll(Collections.nCopies(100, failure(Code.UNAVAILABLE)));

    restore(1);
    given.advance(ofSeconds(12));

    assertThat(server.reads).as("after 0, 1, 3, 7 and 11 s").hasSize(5);
  }
}
