package dev.rondo.etcd.kv.watch.stream;

import static dev.rondo.etcd.balancer.internal.Rpcs.Watch.FIRST_ID;
import static dev.rondo.etcd.kv.watch.stream.FakeWatchServer.A;
import static dev.rondo.etcd.kv.watch.stream.FakeWatchServer.B;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchOptions;
import dev.rondo.etcd.wire.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Tests that each create response is matched to the right watch, whether the server uses the
 * requested watch IDs or chooses its own.
 */
class WatchCreationTest {
  private static final String EMPTY_RANGE = "mvcc: watcher range is empty";

  private final WatchFixture given = new WatchFixture();
  private final FakeWatchServer server = given.server;
  private final List<WatchFixture.RecordingWatchListener> listeners = new ArrayList<>();
  private final List<CompletableFuture<Watch>> watches = new ArrayList<>();

  private void start(int count) {
    for (int i = 0; i < count; i++) {
      var listener = new WatchFixture.RecordingWatchListener();
      listeners.add(listener);
      watches.add(given.start(listener, options -> {}));
    }
  }

  private void answer(WatchResponse.Builder response) {
    server.stream().put(response.build());
    given.run();
  }

  private WatchResponse.Builder created(long id) {
    return server.stream().message(id).setCreated(true);
  }

  private WatchResponse.Builder refused(String reason) {
    return created(-1).setCanceled(true).setCancelReason(reason);
  }

  private int requests() {
    return server.stream().creates().size();
  }

  /** Puts a key, and sends the event only to the watch with this ID. */
  private void putFor(long id) {
    given.store.put("key");
    answer(
        server.stream()
            .message(id)
            .addAllEvents(given.store.from(given.store.revision(), false).lastEntry().getValue()));
  }

  @Test
  void createsWatchesOneAtATimeIfTheServerChoosesTheIds() {
    server.silent.add(A);
    start(3);

    for (int i = 0; i < 3; i++) {
      assertThat(requests()).isEqualTo(i + 1);
      assertThat(watches.get(i)).isNotDone();
      answer(created(i));
      assertThat(watches.get(i)).isCompleted();
    }
    putFor(2);
    putFor(0);
    putFor(1);

    assertThat(listeners)
        .extracting(listener -> listener.changes().get(0).revision().value())
        .containsExactly(3L, 4L, 2L);
    assertThat(listeners).allMatch(listener -> listener.events.size() == 1);
  }

  @Test
  void aWatchAbandonedDuringCreationIsCancelledByItsServerAssignedId() {
    server.silent.add(A);
    start(2);

    watches.get(0).cancel(false);
    given.run();
    assertThat(requests()).as("the answer could be for either").isEqualTo(1);
    answer(created(0));
    answer(created(1));
    putFor(0);
    putFor(1);

    assertThat(server.stream().requests)
        .filteredOn(request -> request.hasCancelRequest())
        .extracting(request -> request.getCancelRequest().getWatchId())
        .containsExactly(0L);
    assertThat(listeners.get(0).events).isEmpty();
    assertThat(listeners.get(1).changes()).hasSize(1);
  }

  @Test
  void aWatchAbandonedInTheQueueIsNeverRequested() {
    server.silent.add(A);
    start(3);

    watches.get(1).cancel(false);
    given.run();
    answer(created(0));
    answer(created(1));

    assertThat(watches.get(2)).isCompleted();
    assertThat(requests()).isEqualTo(2);
  }

  @Test
  void responsesMayComeInAnyOrderWhereTheServerUsesTheRequestedIds() {
    start(1);
    server.silent.add(A);
    start(3);
    assertThat(requests()).isEqualTo(4);

    answer(created(FIRST_ID + 3));
    answer(refused(EMPTY_RANGE));
    assertThat(watches.get(3)).isCompleted();
    assertThat(watches.subList(1, 3)).as("either may be the one").noneMatch(it -> it.isDone());
    answer(created(FIRST_ID + 1));

    assertThat(watches.get(1)).isCompletedWithValueMatching(watch -> watch.end().isEmpty());
    assertThat(WatchFixture.exception(watches.get(2))).hasMessageContaining(EMPTY_RANGE);
  }

  @Test
  void creationsRejectedForDifferentReasonsAreRetriedOneAtATime() {
    start(1);
    server.silent.add(A);
    start(3);

    answer(refused(EMPTY_RANGE));
    answer(refused("etcdserver: no leader"));
    answer(refused("etcdserver: no leader"));
    assertThat(requests()).isEqualTo(5);
    answer(created(FIRST_ID + 4));
    answer(refused(EMPTY_RANGE));
    answer(created(FIRST_ID + 6));

    assertThat(watches.get(1)).isCompleted();
    assertThat(WatchFixture.exception(watches.get(2))).hasMessageContaining(EMPTY_RANGE);
    assertThat(watches.get(3)).isCompleted();
    assertThat(server.fakeWatchStreams).hasSize(1);
  }

  @Test
  void aCreationThatHangsHoldsUpTheNextOnesForASecond() {
    server.silent.add(A);
    start(20);

    given.advance(ofSeconds(1));
    assertThat(watches.get(0)).isNotDone();
    assertThat(watches.subList(1, 20)).allMatch(watch -> watch.isDone());
    given.advance(ofSeconds(4));
    given.advance(ofMillis(20));

    assertThat(watches.get(0)).isCompleted();
    assertThat(server.open()).allMatch(stream -> stream.endpoint.equals(B));
  }

  @Test
  void watchesReceivingEventsStayOnTheirStreamWhenACreationHangs() {
    start(1);
    server.hangs = request -> server.fakeWatchStreams.size() == 1;

    start(1);
    for (int i = 0; i < 6; i++) {
      given.put("key");
      given.advance(ofSeconds(1));
    }

    assertThat(listeners.get(0).events).isEqualTo(given.changesFrom(2));
    assertThat(watches.get(1)).isCompleted();
    assertThat(server.open()).extracting(stream -> stream.endpoint).containsExactly(A, B);
  }

  /**
   * A creation that hangs may mean that the whole stream is stuck, so the idle watches fail over.
   * If the same watch hangs again, that watch is the cause, and the idle watches stay.
   */
  @Test
  void idleWatchesFailOverOnlyOnceWhenACreationHangs() {
    start(2);
    server.hangs = request -> request.getStartRevision() == 99;

    server.settings(server.settings().with(call -> call.timeout(ofMinutes(10))));
    var hanging =
        given.start(
            new WatchFixture.RecordingWatchListener(),
            options -> options.startRevision(Revision.of(99)));
    for (int i = 0; i < 120; i++) {
      given.advance(ofSeconds(1));
    }

    assertThat(hanging).isNotDone();
    assertThat(listeners)
        .allSatisfy(
            listener ->
                assertThat(listener.events)
                    .singleElement()
                    .isInstanceOf(WatchEvent.Reconnected.class));
  }

  @Test
  void aHangingCreationDoesNotExtendTheTimeoutOfOtherCreations() {
    server.settings(server.settings().with(call -> call.timeout(ofMinutes(10))));
    server.hangs = request -> request.getStartRevision() == 99;
    var hanging =
        given.start(
            new WatchFixture.RecordingWatchListener(),
            options -> options.startRevision(Revision.of(99)));
    given.advance(ofMinutes(2));
    server.silent.addAll(Trouble.MEMBERS);

    start(1);
    server.silent.clear();
    given.advance(ofSeconds(5));
    given.advance(ofMillis(20));

    assertThat(hanging).isNotDone();
    assertThat(watches.get(0)).isCompleted();
  }

  /** Old versions of etcd's gRPC proxy crash when they receive a progress request. */
  @Test
  void aServerThatChoosesTheIdsIsNotAskedForProgress() {
    server.choosesIds = true;
    Watch watch = given.watch(new WatchFixture.RecordingWatchListener(), WatchOptions::noPuts);

    watch.requestProgress();
    given.advance(ofMinutes(5));

    assertThat(server.stream().progressRequests()).isZero();
  }
}
