package dev.rondo.etcd.kv.watch.stream;

import static dev.rondo.etcd.kv.watch.stream.FakeWatchServer.failure;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchOptions;
import dev.rondo.etcd.kv.watch.WatchState;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests watches whose listener consumes changes more slowly than they arrive. */
class WatchBufferTest {
  private final WatchFixture given = new WatchFixture();
  private final FakeWatchServer server = given.server;
  private final WatchFixture.RecordingWatchListener recordingWatchListener =
      new WatchFixture.RecordingWatchListener();

  /** Puts the keys and lets the client receive the events, but does not run any listener. */
  private void putUnheard(String... keys) {
    given.store.put(keys);
    server.pump();
    given.time.runDue();
  }

  private WatchHandle slow(Consumer<WatchOptions> options) {
    return (WatchHandle) given.watch(recordingWatchListener, options);
  }

  /** Empties the watch's buffer, and returns how many events it contained. */
  private static int held(WatchHandle watch) {
    int held = 0;
    for (WatchBatch batch = watch.buffer().take(); batch != null; batch = watch.buffer().take()) {
      held += batch.events().size();
      watch.buffer().release();
    }
    return held;
  }

  @Test
  void aFullBufferPausesTheWatchWithoutLosingEvents() {
    var watch = slow(options -> options.bufferEvents(10));
    for (int i = 0; i < 100; i++) {
      putUnheard("a" + i, "b" + i, "c" + i);
    }

    assertThat(watch.state()).isEqualTo(WatchState.BEHIND);
    assertThat(server.open()).as("in nobody's way").isEmpty();
    given.run();

    assertThat(watch.state()).isEqualTo(WatchState.ACTIVE);
    assertThat(recordingWatchListener.changes()).isEqualTo(given.changesFrom(2)).hasSize(300);
    assertThat(recordingWatchListener.batches).allMatch(batch -> batch.events().size() <= 9);
    assertThat(recordingWatchListener.notices(WatchEvent.Reconnected.class))
        .as("that is no break")
        .isEmpty();
  }

  @Test
  void deliversAllOfAMessageThatFillsTheBufferExactlyAndGoesOn() {
    given.store.put("a", "b");
    given.store.put("c");

    slow(options -> options.bufferEvents(2).startRevision(Revision.of(2)));

    assertThat(recordingWatchListener.changes()).isEqualTo(given.changesFrom(2));
  }

  @Test
  void aSmallRevisionDoesNotOvertakeALargeOneThatDidNotFit() {
    given.store.put("a");
    given.store.put("b", "c", "d");
    given.store.put("e");

    slow(options -> options.bufferEvents(3).startRevision(Revision.of(2)));

    assertThat(recordingWatchListener.changes()).isEqualTo(given.changesFrom(2));
  }

  @Test
  void theByteLimitCountsAllRevisionsOfAMessageAndMayBeReachedExactly() {
    var measuring = slow(options -> {});
    putUnheard("a");
    long eventBytes = measuring.buffer().backlog().bytes();
    measuring.close();
    given.store.put("b");
    given.store.put("c");

    slow(options -> options.bufferBytes(2 * eventBytes).startRevision(Revision.of(2)));

    assertThat(recordingWatchListener.batches)
        .filteredOn(batch -> batch.events().get(0) instanceof WatchEvent.Change)
        .extracting(batch -> batch.events().size())
        .containsExactly(2, 1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aResyncPageWaitsUntilTheBufferHasRoomForIt(boolean limitsBytes) {
    var watch =
        slow(
            options ->
                (limitsBytes ? options.bufferBytes(1) : options.bufferEvents(2))
                    .resyncWhenCompacted());
    putUnheard("a");
    server.stream().end(failure(Code.UNAVAILABLE));
    given.store.put("b");
    given.store.put("b");
    given.store.compact(given.store.revision());

    given.time.advance(ofSeconds(1));
    assertThat(watch.state()).isEqualTo(WatchState.RESYNCING);
    assertThat(watch.buffer().backlog().events()).isEqualTo(1);
    given.run();

    assertThat(recordingWatchListener.notices(WatchEvent.Resynced.class))
        .flatExtracting(WatchEvent.Resynced::kvs)
        .extracting(kv -> kv.key().utf8())
        .containsExactly("a", "b");
    assertThat(watch.state()).isEqualTo(WatchState.ACTIVE);
  }

  @Test
  void theBacklogHasTheAgeOfItsOldestBatch() {
    var watch = slow(options -> {});
    given.time.advance(ofSeconds(5));
    assertThat(watch.buffer().backlog().age()).isZero();

    putUnheard("a");
    given.time.advance(ofSeconds(2));
    putUnheard("b");

    assertThat(watch.buffer().backlog().age()).isEqualTo(ofSeconds(2));
  }

  @Test
  void aBurstIsNotSentAgainIfTheListenerStartsInTime() {
    var watch = slow(options -> options.bufferEvents(40));
    putBurstUnheard();
    assertThat(watch.state()).isEqualTo(WatchState.ACTIVE);

    given.run();

    assertThat(recordingWatchListener.changes()).isEqualTo(given.changesFrom(2)).hasSize(100);
    assertThat(server.fakeWatchStreams).singleElement().matches(only -> only.creates().size() == 1);
  }

  @Test
  void aStreamWaitsForABlockedListenerOnlyBriefly() {
    var watch = slow(options -> options.bufferEvents(40));
    putBurstUnheard();

    given.time.advance(Duration.ofMillis(10));

    assertThat(watch.state()).isEqualTo(WatchState.BEHIND);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aBlockedListenerDoesNotDelayAnotherWatch(boolean startsBeforeTheBurst) {
    slow(options -> options.bufferEvents(40));
    if (!startsBeforeTheBurst) {
      putBurstUnheard();
    }
    var other =
        new WatchHandle(server, Namespace.ROOT, KeyRange.all(), WatchOptions.of(none -> {}), null);
    var unused = other.start();
    given.time.runDue();

    putBurstUnheard();

    assertThat(held(other)).isEqualTo(100);
  }

  private void putBurstUnheard() {
    for (int i = 0; i < 100; i++) {
      putUnheard("a" + i);
    }
  }

  @Test
  void respectsTheEventLimit() {
    var watch = slow(options -> options.bufferEvents(10));

    for (int i = 0; i < 100; i++) {
      putUnheard("a" + i, "b" + i, "c" + i);
    }

    assertThat(held(watch)).isEqualTo(9);
  }

  @Test
  void respectsTheByteLimit() {
    var watch = slow(options -> options.bufferBytes(100));

    for (int i = 0; i < 100; i++) {
      putUnheard("a2345678"); // 8 bytes for the key, and slightly more for its value
    }

    assertThat(watch.state()).isEqualTo(WatchState.BEHIND);
    assertThat(held(watch)).isEqualTo(5);
    given.run();
  }

  @Test
  void holdsOneRevisionWhateverItsSize() {
    slow(options -> options.bufferEvents(2).bufferBytes(1));

    given.put("a", "b", "c");
    given.put("d", "e", "f");

    assertThat(recordingWatchListener.changes()).isEqualTo(given.changesFrom(2)).hasSize(6);
    assertThat(recordingWatchListener.batches).hasSize(2);
  }

  @Test
  void resumesTheWatchOnceHalfTheBufferIsFree() {
    var watch = slow(options -> options.bufferEvents(4));
    for (int i = 0; i < 8; i++) {
      putUnheard("key" + i);
    }
    WatchBuffer buffer = watch.buffer();

    buffer.take();
    buffer.release();
    given.time.runDue();
    assertThat(watch.state()).isEqualTo(WatchState.BEHIND);
    buffer.take();
    buffer.release();
    given.time.runDue();

    assertThat(server.fakeWatchStreams).hasSize(2);
    assertThat(server.fakeWatchStreams.get(1).creates().get(0).getStartRevision()).isEqualTo(6);
  }

  @Test
  void doesNotHoldUpOthersOnTheSameStream() {
    slow(options -> options.bufferEvents(1));
    var quick = new WatchFixture.RecordingWatchListener();
    given.watch(quick);
    recordingWatchListener.onBatch = batch -> assertThat(quick.changes()).isNotEmpty();

    for (int i = 0; i < 50; i++) {
      given.put("key" + i);
    }

    assertThat(quick.changes()).isEqualTo(given.changesFrom(2));
    assertThat(recordingWatchListener.changes()).isEqualTo(given.changesFrom(2));
    assertThat(server.open()).hasSize(1);
  }

  @Test
  void doesNotAccumulateProgressAndReconnectEvents() {
    var watch = slow(WatchOptions::progressNotify);
    for (int i = 0; i < 100; i++) {
      server.open().forEach(FakeWatchServer.FakeWatchStream::progress);
      given.time.runDue();
      server.open().forEach(fakeWatchStream -> fakeWatchStream.end(failure(Code.UNAVAILABLE)));
      given.time.advance(ofSeconds(1));
    }

    int batches = 0;
    for (var batch = watch.buffer().take(); batch != null; batch = watch.buffer().take()) {
      batches++;
      watch.buffer().release();
    }

    assertThat(batches).isLessThanOrEqualTo(2);
  }

  @Test
  void aCompactionWhileBehindEndsTheWatchAfterItsBufferedEvents() {
    slow(options -> options.bufferEvents(2));
    for (int i = 0; i < 10; i++) {
      putUnheard("key" + i);
    }
    given.store.compact(8);

    given.run();

    assertThat(recordingWatchListener.changes()).isEqualTo(given.changesFrom(2).subList(0, 2));
    assertThat(recordingWatchListener.ends).containsExactly(new WatchEnd.Compacted(Revision.of(8)));
  }

  @Test
  void closesWhileItIsBehind() {
    var watch = slow(options -> options.bufferEvents(2));
    for (int i = 0; i < 10; i++) {
      putUnheard("key" + i);
    }

    watch.close();
    given.run();
    given.advance(ofMinutes(1));

    assertThat(recordingWatchListener.events).isEmpty();
    assertThat(server.fakeWatchStreams).hasSize(1);
    assertThat(List.of(given.time.waiting(), server.watches())).containsOnly(0);
  }
}
