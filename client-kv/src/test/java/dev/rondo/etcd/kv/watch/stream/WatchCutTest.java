package dev.rondo.etcd.kv.watch.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchState;
import dev.rondo.etcd.wire.WatchResponse;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Breaks a watch's stream twice while writes continue, for each combination of a {@link CutPlace}
 * and a way in which the stream can end. No revision may be lost, duplicated or split across
 * batches.
 */
class WatchCutTest {
  private enum Start {
    NOW,
    OLD_REVISION
  }

  private final WatchFixture given = new WatchFixture();
  private final WatchFixture.RecordingWatchListener recordingWatchListener =
      new WatchFixture.RecordingWatchListener();
  private int cuts;
  private long firstCreatedAt; // the store's revision when the watch was first created
  private FakeWatchServer.@Nullable FakeWatchStream current;
  private CutPlace.Sent sent = new CutPlace.Sent(); // on the current stream

  /** Returns all test cases. An empty code means that the stream ends normally. */
  static Stream<Arguments> cells() {
    Stream<Optional<Code>> ends =
        Stream.concat(
            Stream.of(Optional.empty()),
            Arrays.stream(Code.values())
                .filter(code -> code != Code.AUTH_FAILED && code != Code.INCOMPATIBLE_LIBRARY)
                .map(Optional::of));
    return ends.flatMap(
        end ->
            Arrays.stream(CutPlace.values())
                .flatMap(
                    place ->
                        Arrays.stream(Start.values())
                            .map(start -> Arguments.of(place, start, end))));
  }

  @ParameterizedTest
  @MethodSource("cells")
  void aBrokenStreamNeverLosesDuplicatesOrSplitsARevision(
      CutPlace place, Start start, Optional<Code> end) {
    given.store.put("a");
    given.store.put("b", "c", "d");
    given.store.delete("a", "b");
    given.store.put("e", "f");
    given.server.fragment = place == CutPlace.BETWEEN_FRAGMENTS ? 1 : 0;
    given.server.historyBatch = 1;
    given.server.beforeSending =
        (fakeWatchStream, message) -> beforeSending(place, fakeWatchStream, message, end);
    Revision from = start == Start.NOW ? Revision.NONE : Revision.of(3);

    CompletableFuture<Watch> watch =
        given.start(recordingWatchListener, options -> options.startRevision(from));
    for (int i = 0; i < 4; i++) {
      given.put("g" + i, "h" + i, "i" + i);
      given.server.open().forEach(FakeWatchServer.FakeWatchStream::progress);
      given.advance(Duration.ofMillis(50));
    }
    given.advance(Duration.ofSeconds(1));

    assertThat(cuts).isEqualTo(2);
    assertThat(watch).isCompleted();
    assertThat(watch.join().state()).isEqualTo(WatchState.ACTIVE);
    assertThat(watch.join().revision().value()).isEqualTo(given.store.revision());
    assertThat(recordingWatchListener.changes())
        .isEqualTo(given.changesFrom(start == Start.NOW ? firstCreatedAt + 1 : 3));
    assertThat(recordingWatchListener.notices(WatchEvent.Reconnected.class))
        .hasSize(place == CutPlace.BEFORE_CREATED ? 0 : 2);
    assertThat(recordingWatchListener.ends).isEmpty();
    assertThat(recordingWatchListener.errors).isEmpty();
  }

  private void beforeSending(
      CutPlace place,
      FakeWatchServer.FakeWatchStream fakeWatchStream,
      WatchResponse message,
      Optional<Code> end) {
    if (fakeWatchStream != current) {
      current = fakeWatchStream;
      sent = new CutPlace.Sent();
    }
    if (sent.isBefore(place, message, given.store) && cuts < 2) {
      cuts++;
      given.store.put("gap" + cuts, "other" + cuts);
      fakeWatchStream.end(end.map(FakeWatchServer::failure).orElse(null));
      return;
    }
    sent.add(message);
    if (message.getCreated() && firstCreatedAt == 0) {
      firstCreatedAt = message.getHeader().getRevision();
    }
  }
}
