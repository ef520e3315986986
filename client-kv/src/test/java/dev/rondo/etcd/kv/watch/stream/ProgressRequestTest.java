package dev.rondo.etcd.kv.watch.stream;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.stream.FakeWatchServer.FakeWatchStream;
import dev.rondo.etcd.kv.watch.stream.WatchFixture.RecordingWatchListener;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the progress requests before a planned move and after a resume. */
class ProgressRequestTest {
  private final WatchFixture fixture = new WatchFixture();
  private final FakeWatchServer server = fixture.server;

  private Watch quietWatch() {
    Watch watch = fixture.watch(new RecordingWatchListener(), options -> options.noPuts());
    fixture.put("a");
    fixture.put("b");
    return watch;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPlannedMoveResumesFromTheMembersCurrentRevision(boolean isVersionRestricted) {
    server.tellsAdministratorsOnly = isVersionRestricted;
    quietWatch();

    server.stream().planFailover();
    fixture.advance(ofSeconds(1));

    assertThat(server.stream().creates().get(0).getStartRevision())
        .isEqualTo(fixture.store.revision() + 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.4.24", "3.5.7", ""})
  void aPlannedMoveSkipsTheProgressRequestIfProgressMayOvertakeEvents(String version) {
    server.version = version;
    quietWatch();
    FakeWatchStream first = server.stream();

    first.planFailover();
    fixture.run();

    assertThat(first.isOver).isTrue();
    assertThat(first.progressRequests()).isZero();
  }

  @Test
  void aPlannedMoveWaitsForAWatchToWhichTheProgressResponseDoesNotApply() {
    FakeWatchStream first = watchWithAnIncompleteRevision();

    first.planFailover();
    fixture.run();

    assertThat(first.progressRequests()).isEqualTo(1);
    assertThat(first.isOver).isFalse();
  }

  private FakeWatchStream watchWithAnIncompleteRevision() {
    fixture.watch(new RecordingWatchListener(), options -> options.noPuts());
    fixture.store.put("b");
    FakeWatchStream stream = server.stream();
    stream.put(
        stream
            .message(stream.creates().get(0).getWatchId())
            .addAllEvents(fixture.store.from(2, false).lastEntry().getValue())
            .setFragment(true)
            .build());
    return stream;
  }

  @Test
  void aResumedWatchRequestsProgressOnceAndAdvancesWithoutFurtherWrites() {
    Watch watch = quietWatch();

    server.stream().end(null);
    fixture.advance(ofSeconds(50));

    assertThat(watch.revision().value()).isEqualTo(fixture.store.revision());
    assertThat(server.stream().progressRequests()).isOne();
  }

  @Test
  void anUninterruptedWatchDoesNotRequestProgressEarly() {
    quietWatch();

    fixture.advance(ofSeconds(50));

    assertThat(server.stream().progressRequests()).isZero();
  }

  @Test
  void theResponseToAnEarlierRequestDoesNotCountForALaterWatch() {
    Watch first = quietWatch();
    FakeWatchStream stream = server.stream();
    stream.progressRequested();
    Watch later =
        fixture.watch(
            new RecordingWatchListener(),
            options -> options.noPuts().startRevision(Revision.of(2)));
    stream.progressRequested();

    stream.put(stream.message(-1).build());
    fixture.run();

    assertThat(first.revision().value()).isEqualTo(fixture.store.revision());
    assertThat(later.revision().value()).isOne();
  }
}
