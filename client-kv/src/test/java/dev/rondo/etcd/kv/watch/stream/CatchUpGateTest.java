package dev.rondo.etcd.kv.watch.stream;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.wire.Event;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests watches that start in the past, on servers that may not report a compaction. */
class CatchUpGateTest {
  private final WatchFixture given = new WatchFixture();
  private final FakeWatchServer server = given.server;
  private final WatchFixture.RecordingWatchListener heard =
      new WatchFixture.RecordingWatchListener();

  @BeforeEach
  void makeRevisionsUpTo40OnAnOldServer() {
    server.version = "3.5.16";
    while (given.store.revision() < 40) {
      given.store.put("a");
    }
  }

  private Watch watchFrom(long revision) {
    return given.watch(heard, options -> options.startRevision(Revision.of(revision)));
  }

  private void assertThatTheCompactedRevisionIsNotTrusted() {
    given.store.compact(30);

    watchFrom(30);

    assertThat(heard.events).isEmpty();
    assertThat(heard.ends).containsExactly(new WatchEnd.Compacted(Revision.of(31)));
    assertThat(server.open()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.4.36", "3.5.18", "3.6.0", "4.0.0"})
  void skipsTheCompactionCheckOnFixedEtcdVersions(String version) {
    server.version = version;
    given.store.compact(30);

    watchFrom(30);

    assertThat(heard.events).isEqualTo(given.changesFrom(30));
    assertThat(server.reads).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.4.35", "3.5.17", "unknown"})
  void checksForCompactionOnOlderOrUnknownEtcdVersions(String version) {
    server.version = version;

    assertThatTheCompactedRevisionIsNotTrusted();
  }

  @Test
  void doesNotTrustTheVersionThatAProxyPassesOn() {
    server.version = "3.6.0";
    server.choosesIds = true;

    assertThatTheCompactedRevisionIsNotTrusted();
  }

  @Test
  void doesNotTrustTheVersionOfAnotherMember() {
    server.version = "3.6.0";
    server.statusMember = 7;

    assertThatTheCompactedRevisionIsNotTrusted();
  }

  @ParameterizedTest
  @ValueSource(longs = {3, 4, 5, 6, 17, 39, 40})
  void findsTheRevisionOfTheCompaction(long compaction) {
    given.store.compact(compaction);

    var found = new HistoryCheck(server, KeyRange.key("a")).compactionFrom(3);

    assertThat(found).isCompletedWithValue(compaction);
    assertThat(server.reads).hasSizeLessThanOrEqualTo(12);
  }

  @Test
  void aWatchThatIsUpToDateNeedsNoRead() {
    watchFrom(41);

    assertThat(server.reads).isEmpty();
  }

  /**
   * Starts a watch for deletes only. It receives no events, because the store's history contains
   * only puts.
   */
  private Watch watchDeletesFrom(long revision) {
    return given.watch(heard, options -> options.startRevision(Revision.of(revision)).noPuts());
  }

  @ParameterizedTest
  @CsvSource({"1000, true", "1100, false"})
  void otherWatchesContinueUnlessTheCheckHoldsBackTooManyEvents(int puts, boolean goOn) {
    var other = new WatchFixture.RecordingWatchListener();
    given.watch(other, options -> {});
    server.readsAnswered = new CompletableFuture<>();
    watchFrom(40);

    for (int i = 0; i < puts; i++) {
      given.store.put("a");
      server.pump();
      given.advance(Duration.ZERO);
    }

    assertThat(heard.events).isEmpty();
    assertThat(other.events.size() == puts).isEqualTo(goOn);

    server.readsAnswered.complete(null);
    given.advance(Duration.ZERO);

    assertThat(heard.events).isEqualTo(given.changesFrom(40));
    assertThat(other.events).isEqualTo(given.changesFrom(41));
  }

  @Test
  void watchesThatStartOneAfterAnotherShareTenReadsASecond() {
    for (int i = 0; i < 100; i++) {
      watchDeletesFrom(30);
      given.advance(ofMillis(10));
    }
    given.advance(ofSeconds(5));

    assertThat(server.reads).as("for 1 s, and 0.5 s until the last repetition").hasSize(16);
  }

  @ParameterizedTest
  @CsvSource({
    "3.5.12, 35, 100, true",
    "3.5.12, 35, 600, false",
    "3.5.16, 30, 100, true",
    "3.5.16, 35, 100, false",
    "3.5.18, 30, 100, false"
  })
  void aCompactionEndsAWatchOnlyIfItMayHaveOvertakenThePastEvents(
      String version, long compaction, long afterMillis, boolean ends) {
    server.version = version;
    Watch watch = watchDeletesFrom(30);

    given.advance(ofMillis(afterMillis));
    given.store.compact(compaction);
    given.advance(ofSeconds(5));

    assertThat(watch.end().isPresent()).isEqualTo(ends);
  }

  /** etcd 3.5.12 may skip compacted revisions after a full batch, without telling the client. */
  @Test
  void deliversNoEventAfterACompactionThatHasOvertakenTheReplay() {
    server.version = "3.5.12";
    while (given.store.revision() < 1_100) {
      given.store.put("a");
    }
    server.hangs = request -> true; // the test responds in place of the server
    var unused = given.start(heard, options -> options.startRevision(Revision.of(2)));
    var stream = server.stream();
    long id = stream.creates().get(0).getWatchId();
    stream.put(stream.message(id).setCreated(true).build());
    stream.put(stream.message(id).addAllEvents(events(2, 1_001)).build());
    given.run();

    var afterTheGap = events(1_100, 1_100);
    given.store.compact(1_050);
    stream.put(stream.message(id).addAllEvents(afterTheGap).build());
    given.run();

    assertThat(heard.changes()).hasSize(1_000);
    assertThat(heard.ends).containsExactly(new WatchEnd.Compacted(Revision.of(1_050)));
  }

  private List<Event> events(long first, long last) {
    return given.store.from(first, false).headMap(last, true).values().stream()
        .flatMap(List::stream)
        .toList();
  }

  @Test
  void aWatchWithoutEventsIsCheckedAfterTheRateLimitDelay() {
    Watch first = watchDeletesFrom(30);
    given.store.compact(30);
    Watch second = watchDeletesFrom(30);

    given.advance(ofMillis(100));

    assertThat(first.end()).isEmpty();
    assertThat(second.end()).contains(new WatchEnd.Compacted(Revision.of(31)));
  }

  @Test
  void aWatchWithEventsIsCheckedWithoutTheRateLimitDelay() {
    watchDeletesFrom(30);

    watchFrom(30);

    assertThat(heard.events).isEqualTo(given.changesFrom(30));
    assertThat(server.reads).hasSize(2);
  }

  @Test
  void otherWatchesContinueDuringTheCompactionCheck() {
    var other = new WatchFixture.RecordingWatchListener();
    given.watch(other);
    server.readsAnswered = new CompletableFuture<>();
    Watch watch = watchFrom(40);

    given.put("b");
    watch.requestProgress();
    given.run();
    assertThat(other.changes()).hasSize(1);
    assertThat(watch.revision()).isEqualTo(Revision.of(39));
    server.readsAnswered.complete(null);
    given.run();

    assertThat(heard.events).isEqualTo(given.changesFrom(40));
  }

  @Test
  void retriesIfTheCompactionCheckFails() {
    server.readFailures.add(FakeWatchServer.failure(Code.UNAVAILABLE));
    watchFrom(20);
    assertThat(heard.events).isEmpty();

    given.advance(ofSeconds(1));

    assertThat(heard.changes()).isEqualTo(given.changesFrom(20));
  }

  @Test
  void deliversTheEventsBeforeOneThatIsTooLargeThoughTheCheckIsSlow() {
    given.store.put("b".repeat(2_000));
    server.maxBytes = 1_000;
    server.historyBatch = 1;
    server.readsAnswered = new CompletableFuture<>();
    watchFrom(39);

    given.advance(ofSeconds(4));
    server.readsAnswered.complete(null);
    given.advance(ofSeconds(4));

    assertThat(heard.changes()).hasSize(2);
    assertThat(heard.ends).containsExactly(new WatchEnd.TooLarge(Revision.of(41)));
  }
}
