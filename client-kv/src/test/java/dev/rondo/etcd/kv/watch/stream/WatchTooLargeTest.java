package dev.rondo.etcd.kv.watch.stream;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchOptions;
import dev.rondo.etcd.kv.watch.WatchState;
import dev.rondo.etcd.wire.WatchCreateRequest;
import dev.rondo.etcd.wire.WatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests messages that exceed the client's size limit. Such a message fails its whole stream, but
 * must end at most the one watch that it was meant for.
 */
class WatchTooLargeTest {
  private static final String LARGE = "k".repeat(1_000);

  private final WatchFixture given = new WatchFixture();
  private final FakeWatchServer server = given.server;
  private final WatchFixture.RecordingWatchListener recordingWatchListener =
      new WatchFixture.RecordingWatchListener();
  // The listeners of the other watches, which receive only deletes.
  private final List<WatchFixture.RecordingWatchListener> others = new ArrayList<>();
  private final List<Watch> watchesOfOthers = new ArrayList<>();

  private void watchBeside(int count) {
    for (int i = 0; i < count; i++) {
      var other = new WatchFixture.RecordingWatchListener();
      others.add(other);
      watchesOfOthers.add(given.watch(other, WatchOptions::noPuts));
    }
  }

  private void settle() {
    for (int i = 0; i < 20; i++) {
      given.advance(ofSeconds(1));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 100, 255})
  void endsOnlyTheWatchWithTheOversizedMessage(int count) {
    server.maxBytes = 500;
    given.put("a");
    watchBeside(count / 2);
    Watch watch = given.watch(recordingWatchListener);
    watchBeside(count - count / 2);
    assertThat(server.open()).hasSize(1);
    given.put("b");

    given.put(LARGE);
    settle();
    given.store.delete("a");
    given.put("c");

    assertThat(recordingWatchListener.ends).containsExactly(new WatchEnd.TooLarge(Revision.of(4)));
    assertThat(recordingWatchListener.changes()).hasSize(1);
    assertThat(watch.state()).isEqualTo(WatchState.ENDED);
    assertThat(watchesOfOthers).allMatch(other -> other.state() == WatchState.ACTIVE);
    assertThat(others).allSatisfy(other -> assertThat(other.changes()).hasSize(1));
    assertThat(server.watches()).isEqualTo(count);
  }

  @Test
  void aWatchThatResyncsReadsTheRangeInstead() {
    server.maxBytes = 500;
    given.watch(recordingWatchListener, WatchOptions::resyncWhenCompacted);

    given.put(LARGE);
    settle();
    given.put("a");

    assertThat(recordingWatchListener.ends).isEmpty();
    assertThat(recordingWatchListener.notices(WatchEvent.Resynced.class))
        .singleElement()
        .extracting(WatchEvent.Resynced::revision)
        .isEqualTo(Revision.of(2));
    assertThat(recordingWatchListener.changes()).isEqualTo(given.changesFrom(3)).hasSize(1);
  }

  @Test
  void findsTheAffectedWatchOnAFullStreamWithinSeconds() {
    server.maxBytes = 500;
    watchBeside(WatchStream.MAX_WATCHES - 1);
    given.watch(recordingWatchListener);

    given.put(LARGE);
    Duration waited = Duration.ZERO;
    for (; recordingWatchListener.ends.isEmpty(); waited = waited.plusMillis(10)) {
      given.advance(ofMillis(10));
    }

    assertThat(waited).isLessThan(ofSeconds(7));
  }

  @Test
  void endsAllWatchesThatMatchTheOversizedEvent() {
    server.maxBytes = 500;
    var all = new ArrayList<WatchFixture.RecordingWatchListener>();
    for (int i = 0; i < 20; i++) {
      var one = new WatchFixture.RecordingWatchListener();
      all.add(one);
      given.watch(one);
    }

    given.put("a");
    given.put(LARGE);
    settle();

    assertThat(all)
        .allSatisfy(
            one -> {
              assertThat(one.changes()).hasSize(1);
              assertThat(one.ends).containsExactly(new WatchEnd.TooLarge(Revision.of(3)));
            });
    assertThat(server.open()).isEmpty();
    assertThat(given.time.waiting()).isZero();
  }

  @Test
  void anAffectedStreamAcceptsNewWatchesOnlyAfterADelay() {
    server.maxBytes = 500;
    watchBeside(10);
    given.watch(recordingWatchListener);
    given.put(LARGE);
    settle();
    int before = server.open().size();

    watchBeside(1);
    assertThat(server.open()).as("nobody knows yet who is next").hasSize(before + 1);
    given.advance(ofMinutes(1));
    watchBeside(200);

    assertThat(server.open()).hasSize(before + 1);
    assertThat(watchesOfOthers).allMatch(other -> other.state() == WatchState.ACTIVE);
  }

  /**
   * etcd does not split a watch's events into fragments until it has sent the create response, so
   * one oversized message can be a coincidence.
   */
  @Test
  void continuesIfARetryDeliversFragments() {
    server.maxBytes = 500;
    server.refusal = request -> fragmentsFrom(3);
    for (int i = 0; i < 3; i++) {
      given.store.put(i + "k".repeat(100));
    }

    Watch watch =
        given.watch(recordingWatchListener, options -> options.startRevision(Revision.of(2)));
    settle();

    assertThat(server.fakeWatchStreams).hasSize(3);
    assertThat(recordingWatchListener.changes()).isEqualTo(given.changesFrom(2)).hasSize(3);
    assertThat(watch.state()).isEqualTo(WatchState.ACTIVE);
  }

  private String fragmentsFrom(int stream) {
    server.fragment = server.fakeWatchStreams.size() >= stream ? 1 : 0;
    return "";
  }

  @Test
  void deliversNoPartOfARevisionIfALaterFragmentIsTooLarge() {
    server.maxBytes = 500;
    server.fragment = 1;
    given.watch(recordingWatchListener);

    given.put("a");
    given.put("b", LARGE, "c");
    settle();

    assertThat(recordingWatchListener.changes()).isEqualTo(given.changesFrom(2).subList(0, 1));
    assertThat(recordingWatchListener.ends).containsExactly(new WatchEnd.TooLarge(Revision.of(3)));
  }

  @Test
  void continuesIfEachOversizedMessageSucceedsOnRetry() {
    server.fragment = 1;
    server.historyBatch = 1;
    for (int i = 0; i < 12; i++) {
      given.store.put("key" + i);
    }
    Set<WatchResponse> refused = new HashSet<>(); // each message is too large only the first time
    server.beforeSending =
        (fakeWatchStream, message) -> {
          boolean isNew = message.getEventsCount() > 0 && refused.add(message);
          server.maxBytes = isNew ? 1 : Integer.MAX_VALUE;
        };

    Watch watch =
        given.watch(recordingWatchListener, options -> options.startRevision(Revision.of(2)));
    settle();

    assertThat(refused).hasSize(12);
    assertThat(recordingWatchListener.changes()).isEqualTo(given.changesFrom(2));
    assertThat(watch.state()).isEqualTo(WatchState.ACTIVE);
  }

  @Test
  void failsCreationIfEvenTheCreateResponseIsTooLarge() {
    server.maxBytes = 1;

    var watch = given.start(recordingWatchListener, options -> {});
    settle();

    var failure = WatchFixture.exception(watch);
    assertThat(failure.code()).isEqualTo(Code.RESPONSE_TOO_LARGE);
    assertThat(failure).hasMessageContaining("larger than maxResponseBytes");
    assertThat(given.time.waiting()).isZero();
  }

  @Test
  void watchesCanBeClosedDuringTheSearchForTheAffectedWatch() {
    server.maxBytes = 500;
    watchBeside(3);
    given.watch(recordingWatchListener);
    given.put(LARGE);

    watchesOfOthers.forEach(Watch::close);
    settle();

    assertThat(recordingWatchListener.ends).containsExactly(new WatchEnd.TooLarge(Revision.of(2)));
    assertThat(server.open()).isEmpty();
    assertThat(given.time.waiting()).isZero();
  }

  @Test
  void findsTheAffectedWatchDespiteUnrelatedStreamFailures() {
    server.maxBytes = 500;
    watchBeside(3);
    given.watch(recordingWatchListener);
    Consumer<FakeWatchServer.FakeWatchStream> end =
        fakeWatchStream -> fakeWatchStream.end(FakeWatchServer.failure(Code.UNAVAILABLE));

    given.put(LARGE);
    for (int i = 0; i < 5; i++) {
      given.advance(ofMillis(10));
      server.open().forEach(end);
    }
    settle();

    assertThat(recordingWatchListener.ends).containsExactly(new WatchEnd.TooLarge(Revision.of(2)));
    assertThat(watchesOfOthers).allMatch(other -> other.state() == WatchState.ACTIVE);
  }

  @ParameterizedTest
  @EnumSource(names = {"RESPONSE_TOO_LARGE", "REQUEST_TOO_LARGE", "RESOURCE_EXHAUSTED"})
  void onlyTheWatchesOfAStreamWithAnOversizedMessageAskForFragments(Code code) {
    watchBeside(2);

    server.stream().end(FakeWatchServer.failure(code));
    given.advance(ofMinutes(2));
    watchBeside(1);
    server.stream().end(FakeWatchServer.failure(Code.UNAVAILABLE));
    settle();

    assertThat(server.fakeWatchStreams)
        .map(stream -> stream.creates().stream().map(WatchCreateRequest::getFragment).toList())
        .containsExactly(List.of(false, false), List.of(true, true), List.of(false, false, false));
  }
}
