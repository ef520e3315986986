package dev.rondo.etcd.kv.watch.stream;

import static dev.rondo.etcd.kv.watch.stream.FakeWatchServer.A;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.stream.WatchFixture.RecordingWatchListener;
import org.junit.jupiter.api.Test;

/** Tests that a watch leaves nothing behind, whatever it is doing when it closes or ends. */
class WatchCleanupTest {
  private final WatchFixture given = new WatchFixture();
  private final FakeWatchServer server = given.server;
  private final RecordingWatchListener heard = new RecordingWatchListener();

  private void assertNothingIsLeft() {
    given.run();
    assertThat(given.time.waiting()).as("timers").isZero();
    assertThat(server.open()).isEmpty();
    assertThat(WatchRegistry.of(server).entries()).isEmpty();
  }

  @Test
  void closingStopsTheChecksForACompaction() {
    server.version = "3.5.12";
    given.put("a");
    Watch watch = given.watch(heard, options -> options.startRevision(Revision.of(2)).noPuts());

    watch.close();

    assertNothingIsLeft();
  }

  @Test
  void closingStopsAPlannedMove() {
    Watch watch = given.watch(heard);
    server.silent.add(A);
    server.stream().planFailover();
    given.run();

    watch.close();

    assertNothingIsLeft();
  }

  @Test
  void aWatchThatClosesDuringItsBackoffIsNotCreatedAgain() {
    Watch watch = given.watch(heard);
    long id = server.stream().creates().get(0).getWatchId();
    server.stream().put(server.stream().message(id).setCanceled(true).build());
    given.run();

    watch.close();
    given.advance(ofMinutes(1));

    assertThat(server.fakeWatchStreams).hasSize(1);
    assertNothingIsLeft();
  }

  @Test
  void closingTheConnectionCancelsEachStreamAtOnce() {
    given.watch(heard);
    var stream = server.stream();

    server.watcher().close();

    assertNothingIsLeft();
    assertThat(stream.cancelled).isEqualTo("the connection was closed");
  }

  /** etcd's gRPC proxy keeps such a watch, and may merge other watches into it. */
  @Test
  void cancelsAWatchThatTheServerHasEnded() {
    given.watch(new RecordingWatchListener());
    given.watch(heard);
    var stream = server.stream();
    long id = stream.creates().get(1).getWatchId();

    stream.put(stream.message(id).setCanceled(true).setCompactRevision(5).build());
    given.run();

    assertThat(heard.ends).hasSize(1);
    assertThat(stream.cancels()).isEqualTo(1);
  }
}
