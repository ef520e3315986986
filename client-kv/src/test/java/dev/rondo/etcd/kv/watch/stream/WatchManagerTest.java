package dev.rondo.etcd.kv.watch.stream;

import static dev.rondo.etcd.balancer.internal.Rpcs.Watch.FIRST_ID;
import static dev.rondo.etcd.kv.watch.stream.FakeWatchServer.A;
import static dev.rondo.etcd.kv.watch.stream.FakeWatchServer.B;
import static dev.rondo.etcd.kv.watch.stream.FakeWatchServer.C;
import static dev.rondo.etcd.kv.watch.stream.FakeWatchServer.failure;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.TokenRejection;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchOptions;
import dev.rondo.etcd.kv.watch.WatchState;
import dev.rondo.etcd.wire.Event;
import dev.rondo.etcd.wire.KeyValue;
import dev.rondo.etcd.wire.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class WatchManagerTest {
  private final WatchFixture given = new WatchFixture();
  private final FakeWatchServer server = given.server;
  private final ModelStore store = given.store;
  private final WatchFixture.RecordingWatchListener recordingWatchListener =
      new WatchFixture.RecordingWatchListener();

  @Test
  void deliversOnlyChangesAfterCreationByDefault() {
    given.put("before");
    Watch watch = given.watch(recordingWatchListener);

    given.put("a", "b");
    given.store.delete("a");
    given.put("c");

    assertThat(recordingWatchListener.changes()).isEqualTo(given.changesFrom(3)).hasSize(4);
    assertThat(recordingWatchListener.batches.get(0).events()).as("one transaction").hasSize(2);
    assertThat(watch.state()).isEqualTo(WatchState.ACTIVE);
    assertThat(watch.revision()).isEqualTo(Revision.of(5));
    assertThat(watch.disconnectedFor()).isEmpty();
    assertThat(watch.end()).isEmpty();
  }

  @Test
  void sendsTheOptionsInTheCreateRequest() {
    given.watch(
        recordingWatchListener,
        options -> options.prevKv().noDeletes().startRevision(Revision.of(7)));

    var create = server.stream().creates().get(0);
    assertThat(create.getPrevKv()).isTrue();
    assertThat(create.getFiltersList()).extracting(Enum::name).containsExactly("NODELETE");
    assertThat(create.getStartRevision()).isEqualTo(7);
    assertThat(create.getFragment()).isFalse();
    assertThat(create.getProgressNotify()).isTrue();
    assertThat(create.getWatchId()).isEqualTo(FIRST_ID);
  }

  @Test
  void rejectsInvalidOptions() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> WatchOptions.of(options -> options.bufferEvents(0)))
        .withMessage("bufferEvents must be at least 1, but was 0");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> WatchOptions.of(options -> options.bufferBytes(0)))
        .withMessage("bufferBytes must be at least 1, but was 0");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> WatchOptions.of(options -> options.noPuts().noDeletes()))
        .withMessageContaining("noPuts and noDeletes");
  }

  @Test
  void startsAtAFutureRevision() {
    given.watch(
        recordingWatchListener, options -> options.startRevision(Revision.of(5)).progressNotify());
    given.put("2");
    server.stream().progress();
    given.run();
    server.stream().end(failure(Code.UNAVAILABLE));
    given.advance(ofMillis(20));

    given.put("3");
    given.put("4");
    given.put("5");

    assertThat(recordingWatchListener.changes()).isEqualTo(given.changesFrom(5)).hasSize(1);
    assertThat(recordingWatchListener.notices(WatchEvent.Progress.class)).isEmpty();
  }

  @Test
  void putsManyWatchesOnAStreamAndCreatesThemWithoutWaiting() {
    given.watch(recordingWatchListener);
    server.silent.add(A);
    for (int i = 0; i < WatchStream.MAX_WATCHES; i++) {
      var unused = given.start(new WatchFixture.RecordingWatchListener(), options -> {});
    }

    assertThat(server.open()).hasSize(2);
    assertThat(server.open().get(0).creates()).hasSize(WatchStream.MAX_WATCHES);
    assertThat(server.open().get(1).creates()).hasSize(1);
  }

  @Test
  void matchesResponsesToWatchesIfTheServerChoosesTheIds() {
    server.choosesIds = true;
    List<WatchFixture.RecordingWatchListener> all = new ArrayList<>();
    for (int start = 2; start < 6; start++) {
      var one = new WatchFixture.RecordingWatchListener();
      all.add(one);
      long from = start;
      var unused =
          given.kv.watch(KeyRange.all(), options -> options.startRevision(Revision.of(from)), one);
    }
    given.run();

    for (int i = 2; i < 8; i++) {
      given.put("key" + i);
    }

    for (int start = 2; start < 6; start++) {
      assertThat(all.get(start - 2).changes()).isEqualTo(given.changesFrom(start));
    }
    assertThat(server.fakeWatchStreams).hasSize(1);
  }

  @Test
  void failsOverAndDeliversAReconnectedEvent() {
    Watch watch = given.watch(recordingWatchListener);
    given.put("a");

    server.stream().end(failure(Code.UNAVAILABLE));
    given.run();
    assertThat(watch.state()).isEqualTo(WatchState.DISCONNECTED);
    given.advance(ofMillis(5));
    assertThat(watch.disconnectedFor()).contains(ofMillis(5));
    given.put("b");
    given.advance(ofMillis(15));

    assertThat(watch.state()).isEqualTo(WatchState.ACTIVE);
    assertThat(watch.disconnectedFor()).isEmpty();
    assertThat(server.stream().endpoint).isEqualTo(B);
    assertThat(server.stream().creates().get(0).getStartRevision()).isEqualTo(3);
    assertThat(recordingWatchListener.events.get(1))
        .isEqualTo(new WatchEvent.Reconnected(Revision.of(2)));
    assertThat(recordingWatchListener.changes()).isEqualTo(given.changesFrom(2));
  }

  @Test
  void resumesFromItsCreationRevisionIfTheStreamEndsBeforeAnyEvent() {
    given.put("before");
    given.watch(recordingWatchListener);

    server.stream().end(null);
    given.put("gap");
    given.advance(ofMillis(20));

    assertThat(recordingWatchListener.changes()).isEqualTo(given.changesFrom(3)).hasSize(1);
  }

  /**
   * A change is made between the registration of the watch and the create response. The watch must
   * skip that change, whether the server delivers it or the stream breaks first.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void startsAfterTheRevisionOfItsCreationThoughAnEarlierChangeFollows(boolean isCutOff) {
    server.fragment = 1;
    server.whenRegistered = () -> store.put("a", "b"); // revision 2
    server.beforeSending =
        (fakeWatchStream, message) -> {
          if (isCutOff && message.getEventsCount() > 0 && server.fakeWatchStreams.size() == 1) {
            fakeWatchStream.end(failure(Code.UNAVAILABLE));
          }
        };

    Watch watch = given.watch(recordingWatchListener);
    server.whenRegistered = () -> {};
    assertThat(watch.revision()).isEqualTo(Revision.of(2));
    given.put("c");
    given.advance(ofMillis(20));

    assertThat(recordingWatchListener.changes()).isEqualTo(given.changesFrom(3)).hasSize(1);
    assertThat(server.fakeWatchStreams).hasSize(isCutOff ? 2 : 1);
  }

  @Test
  void backsOffAfterStreamFailuresAndResetsTheBackoffLater() {
    given.watch(recordingWatchListener);

    var waits = new ArrayList<Long>();
    for (int i = 0; i < 8; i++) {
      waits.add(millisUntilTheNextStream());
    }
    given.advance(ofSeconds(11));

    assertThat(waits).containsExactly(20L, 40L, 80L, 160L, 320L, 640L, 1000L, 1000L);
    assertThat(millisUntilTheNextStream()).isEqualTo(20);
  }

  private long millisUntilTheNextStream() {
    server.stream().end(failure(Code.NO_LEADER));
    given.run();
    long waited = 0;
    for (; server.open().isEmpty(); waited++) {
      given.advance(WatchFixture.TICK);
    }
    return waited;
  }

  @Test
  void aRepeatedlyRejectedWatchDoesNotDelayOtherWatches() {
    given.watch(recordingWatchListener);
    server.refusal = request -> request.getStartRevision() == 99 ? "whatever" : "";
    var refused =
        given.start(
            new WatchFixture.RecordingWatchListener(),
            options -> options.startRevision(Revision.of(99)));
    given.advance(ofSeconds(5));

    assertThat(millisUntilTheNextStream()).isEqualTo(20);
    assertThat(refused).isNotDone();
  }

  @Test
  void triesEachMemberUntilOneIsUp() {
    server.down.addAll(List.of(A, B));

    var unused = given.start(recordingWatchListener, options -> {});
    given.advance(ofMillis(60));
    given.put("a");

    assertThat(server.fakeWatchStreams).hasSize(3);
    assertThat(recordingWatchListener.changes()).hasSize(1);
  }

  @Test
  void failsOverIfAMemberDoesNotAnswerTheCreateRequest() {
    server.silent.add(A);

    var watch = given.start(recordingWatchListener, options -> {});
    given.advance(ofSeconds(5).minus(WatchFixture.TICK));
    assertThat(server.fakeWatchStreams).hasSize(1);
    given.advance(ofMillis(21));

    assertThat(watch).isCompleted();
    assertThat(server.fakeWatchStreams.get(0).cancelled)
        .isEqualTo("its watches moved to another stream");
    assertThat(server.stream().endpoint).isEqualTo(B);
  }

  @Test
  void opensNoNewStreamWhileNoEndpointIsConnected() {
    server.silent.add(A);
    server.isConnected = false;

    server.settings(server.settings().with(call -> call.timeout(ofMinutes(10))));
    var unused = given.start(recordingWatchListener, options -> {});
    given.advance(ofMinutes(1));

    assertThat(server.fakeWatchStreams).hasSize(1);
  }

  @Test
  void failsWhenNoServerCreatesItInTime() {
    server.down.addAll(List.of(A, B, FakeWatchServer.C));

    server.settings(server.settings().with(call -> call.timeout(ofSeconds(3))));
    var watch = given.start(recordingWatchListener, options -> {});
    given.advance(ofSeconds(3));

    var failure = WatchFixture.exception(watch);
    assertThat(failure.code()).isEqualTo(Code.DEADLINE_EXCEEDED);
    assertThat(failure).hasMessageContaining("not created within 3 s");
    assertThat(failure.getCause()).hasMessageContaining("broken");
    assertThat(server.open()).isEmpty();
    given.advance(ofMinutes(1));
    assertThat(given.time.waiting()).as("nothing is left behind").isZero();
  }

  @Test
  void cancellingTheFutureClosesTheWatch() {
    server.silent.add(A);
    var watch = given.start(recordingWatchListener, options -> {});

    watch.cancel(false);
    given.run();

    assertThat(server.open()).isEmpty();
    assertThat(given.time.waiting()).isZero();
  }

  @Test
  void cancellingDuringCreationKeepsOtherWatchesOnTheStream() {
    given.watch(new WatchFixture.RecordingWatchListener());
    var hold = new ArrayList<WatchResponse>();
    server.beforeSending = (fakeWatchStream, message) -> hold.add(message);
    var watch = given.kv.watch(KeyRange.all(), recordingWatchListener);
    given.time.runDue(); // the server has created the watch, but the future is not complete yet

    watch.cancel(false);
    given.run();
    given.put("a");

    assertThat(recordingWatchListener.events).isEmpty();
    assertThat(server.watches()).isEqualTo(1);
    assertThat(server.open()).hasSize(1);
  }

  @Test
  void cancelsOnTheServerAndEndsTheStreamWithTheLastWatch() {
    Watch one = given.watch(recordingWatchListener);
    Watch other = given.watch(new WatchFixture.RecordingWatchListener());

    one.close();
    given.run();
    assertThat(server.watches()).isEqualTo(1);
    assertThat(one.state()).isEqualTo(WatchState.CLOSED);
    given.put("a");
    assertThat(recordingWatchListener.events).isEmpty();
    other.close();
    other.close();
    given.run();

    assertThat(server.open()).isEmpty();
    assertThat(given.time.waiting()).as("nothing is left behind").isZero();
    assertThat(recordingWatchListener.ends).isEmpty();
  }

  @Test
  void closesWhileItIsDisconnected() {
    Watch watch = given.watch(recordingWatchListener);
    server.stream().end(null);
    given.run();

    watch.close();
    given.advance(ofMinutes(1));

    assertThat(server.fakeWatchStreams).hasSize(1);
    assertThat(given.time.waiting()).isZero();
    assertThat(watch.disconnectedFor()).isEmpty();
  }

  @Test
  void closesInsideItsListener() {
    var watch = new CompletableFuture<Watch>();
    recordingWatchListener.onBatch = batch -> watch.join().close();
    watch.complete(given.watch(recordingWatchListener));

    given.put("a");
    given.put("b");

    assertThat(recordingWatchListener.events).hasSize(1);
    assertThat(server.open()).isEmpty();
  }

  @Test
  void openingAndClosingTenThousandWatchesLeaksNoStreamsOrTimers() {
    var watches = new ArrayList<Watch>();
    for (int i = 0; i < 10_000; i++) {
      var unused = given.kv.watch(KeyRange.all(), batch -> {}).thenAccept(watches::add);
    }
    given.run();
    assertThat(watches).hasSize(10_000);
    assertThat(server.watches()).isEqualTo(10_000);
    assertThat(server.open()).hasSize(40);
    server.open().forEach(fakeWatchStream -> fakeWatchStream.end(failure(Code.UNAVAILABLE)));
    given.advance(ofMillis(20));
    assertThat(server.open()).hasSize(40);

    watches.forEach(Watch::close);
    given.run();

    assertThat(server.open()).isEmpty();
    assertThat(given.time.waiting()).isZero();
  }

  @Test
  void endsWhenTheConnectionCloses() {
    Watch watch = given.watch(recordingWatchListener);
    var waiting = given.kv.watch(KeyRange.all(), recordingWatchListener);

    server.watcher().close();
    given.run();

    assertThat(recordingWatchListener.ends).containsExactly(new WatchEnd.ConnectionClosed());
    assertThat(watch.state()).isEqualTo(WatchState.ENDED);
    assertThat(watch.end()).contains(new WatchEnd.ConnectionClosed());
    assertThat(WatchFixture.exception(waiting).code()).isEqualTo(Code.CLOSED);
    assertThat(server.open()).isEmpty();
    assertThat(given.time.waiting()).isZero();
  }

  @Test
  void aThrowingListenerReceivesItsErrorAndLaterEvents() {
    given.watch(recordingWatchListener);
    var others = new WatchFixture.RecordingWatchListener();
    given.watch(others);
    recordingWatchListener.onBatch =
        batch -> {
          throw new IllegalStateException("no");
        };

    given.put("a");
    given.put("b");

    assertThat(recordingWatchListener.changes()).hasSize(2);
    assertThat(recordingWatchListener.errors)
        .hasSize(2)
        .allMatch(IllegalStateException.class::isInstance);
    assertThat(others.changes()).hasSize(2);
  }

  @Test
  void endsWhenItsRevisionIsCompacted() {
    for (int i = 0; i < 5; i++) {
      store.put("key" + i);
    }
    store.compact(4);

    Watch watch =
        given.watch(recordingWatchListener, options -> options.startRevision(Revision.of(2)));

    assertThat(recordingWatchListener.ends).containsExactly(new WatchEnd.Compacted(Revision.of(4)));
    assertThat(watch.state()).isEqualTo(WatchState.ENDED);
    assertThat(server.open()).isEmpty();
    assertThat(given.time.waiting()).isZero();
  }

  @Test
  void deliversEarlierEventsAndEndsIfCompactedWhileDisconnected() {
    given.watch(recordingWatchListener);
    given.put("a");
    server.stream().end(failure(Code.UNAVAILABLE));
    given.put("b");
    given.put("c");
    store.compact(4);

    given.advance(ofMillis(20));

    assertThat(recordingWatchListener.changes()).hasSize(1);
    assertThat(recordingWatchListener.ends).containsExactly(new WatchEnd.Compacted(Revision.of(4)));
  }

  @Test
  void advancesAnIdleWatchWithPeriodicProgressRequests() {
    Watch watch = given.watch(recordingWatchListener, WatchOptions::noPuts);
    for (int i = 0; i < 5; i++) {
      given.put("key" + i);
    }
    assertThat(watch.revision()).isEqualTo(Revision.of(1));

    given.advance(ofMinutes(1));
    assertThat(watch.revision()).isEqualTo(Revision.of(6));
    store.compact(6);
    server.stream().end(failure(Code.UNAVAILABLE));
    given.advance(ofMillis(20));

    assertThat(watch.state()).isEqualTo(WatchState.ACTIVE);
    assertThat(recordingWatchListener.notices(WatchEvent.Progress.class))
        .as("not asked for")
        .isEmpty();
    given.advance(ofMinutes(2));
    assertThat(server.stream().progressRequests()).isEqualTo(2);
  }

  @Test
  void oneProgressRequestAdvancesAllWatchesOnAStream() {
    var watches = new ArrayList<Watch>();
    for (int i = 0; i < 20; i++) {
      watches.add(given.watch(new WatchFixture.RecordingWatchListener(), WatchOptions::noPuts));
    }
    given.put("a");
    given.put("b");

    given.advance(ofMinutes(1));

    assertThat(server.stream().progressRequests()).isEqualTo(1);
    assertThat(watches).allMatch(watch -> watch.revision().equals(Revision.of(3)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.4.24", "3.5.7", "3.5.0-rc.1", "unknown", ""})
  void doesNotRequestProgressFromVersionsWhereItMayOvertakeEvents(String version) {
    server.version = version;
    Watch watch = given.watch(recordingWatchListener, WatchOptions::noPuts);
    given.put("a");

    given.advance(ofMinutes(5));
    assertThat(server.stream().progressRequests()).isZero();
    server.stream().put(server.stream().message(-1).build());
    given.run();
    assertThat(watch.revision()).as("and does not believe it").isEqualTo(Revision.of(1));
    server.stream().progress();
    given.run();

    assertThat(watch.revision()).as("but what it tells by itself").isEqualTo(Revision.of(2));
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.4.25", "3.5.8", "3.5.16", "3.6.0-alpha.0", "3.10.0", "4.0.0"})
  void recognizesVersionsThatSendProgressInOrder(String version) {
    assertThat(MemberFixes.WatchFixes.of(version).isProgressOrdered()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"3.4.30, false", "3.4.31, true", "3.5.12, false", "3.5.13, true"})
  void recognizesVersionsThatAnswerEachProgressRequest(String version, boolean answers) {
    assertThat(MemberFixes.WatchFixes.of(version).isProgressAnswered()).isEqualTo(answers);
  }

  @Test
  void theStatusSaysHowLongAWatchHasBeenInactive() {
    given.watch(recordingWatchListener);
    given.advance(ofSeconds(5));
    PublishedState state = WatchRegistry.of(server).entries().iterator().next().state();
    assertThat(state.status().orElseThrow().inactiveFor()).isZero();

    server.down.addAll(List.of(A, B, C));
    given.put("a");
    given.advance(ofSeconds(2));

    assertThat(state.status().orElseThrow().inactiveFor()).isEqualTo(ofSeconds(2));
  }

  @Test
  void requestsProgressIfOnlyAdministratorsMayReadTheServerVersion() {
    server.tellsAdministratorsOnly = true;
    Watch watch = given.watch(recordingWatchListener, WatchOptions::noPuts);
    given.put("a");

    given.advance(ofMinutes(1));

    assertThat(watch.revision()).isEqualTo(Revision.of(2));
  }

  /**
   * A progress response that was already in flight when a watch was created says nothing about that
   * watch.
   */
  @Test
  void ignoresProgressThatMayHaveBeenMeantForEarlierWatches() {
    given.watch(new WatchFixture.RecordingWatchListener());
    given.advance(ofMinutes(1)); // so that the client requests progress, and trusts the responses
    given.put("a");
    given.put("b");
    var stream = server.stream();
    stream.progressRequested(); // the response is still on its way
    server.hangs = request -> true; // the test responds in place of the server
    var started =
        given.start(
            recordingWatchListener, options -> options.startRevision(Revision.of(2)).noPuts());
    stream.put(stream.message(stream.creates().get(1).getWatchId()).setCreated(true).build());
    given.run();
    Watch late = started.join();

    stream.put(stream.message(-1).build());
    given.run();
    assertThat(late.revision()).as("deletes may still come").isEqualTo(Revision.of(1));

    late.requestProgress();
    given.run();
    assertThat(late.revision()).as("after a later request").isEqualTo(Revision.of(3));
  }

  @ParameterizedTest
  @CsvSource({"3.5.16, 1", "3.5.7, 0"})
  void requestProgressDeliversProgressOnlyOnReliableVersions(String version, int answers) {
    server.version = version;
    Watch watch = given.watch(recordingWatchListener, WatchOptions::progressNotify);

    watch.requestProgress();
    given.run();

    assertThat(recordingWatchListener.events)
        .hasSize(answers)
        .allMatch(new WatchEvent.Progress(Revision.of(1))::equals);
  }

  @Test
  void requestProgressAdvancesAnIdleWatch() {
    Watch watch = given.watch(recordingWatchListener, WatchOptions::noPuts);
    given.put("a");

    watch.requestProgress();
    given.run();

    assertThat(watch.revision()).isEqualTo(Revision.of(2));
    assertThat(recordingWatchListener.events).isEmpty();
  }

  @Test
  void deliversProgressEventsWithProgressNotify() {
    given.watch(recordingWatchListener, options -> options.progressNotify().noPuts());
    given.put("a");

    server.stream().progress();
    given.run();

    assertThat(recordingWatchListener.events)
        .containsExactly(new WatchEvent.Progress(Revision.of(2)));
  }

  /**
   * Returns responses that a correct server would never send on a stream whose only watch has
   * already been created.
   */
  private static List<Function<FakeWatchServer.FakeWatchStream, WatchResponse.Builder>> nonsense() {
    return List.of(
        fakeWatchStream -> fakeWatchStream.message(77).addEvents(event(3)),
        stream -> stream.message(77),
        stream -> stream.message(FIRST_ID + 1).addEvents(event(3)),
        stream -> stream.message(-1).addEvents(event(3)),
        stream -> stream.message(FIRST_ID).setCreated(true),
        stream -> stream.message(5).setCreated(true),
        stream -> stream.message(-1).setCreated(true));
  }

  /** Returns event lists that are invalid for a watch that has already received revision 2. */
  private static List<List<Event>> wrongEvents() {
    return List.of(
        List.of(event(2)),
        List.of(event(4), event(3)),
        List.of(Event.getDefaultInstance()),
        List.of(event(3).toBuilder().setTypeValue(7).build()));
  }

  private static Event event(long revision) {
    return Event.newBuilder().setKv(KeyValue.newBuilder().setModRevision(revision)).build();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6})
  void replacesTheStreamAfterAnInconsistentResponse(int index) {
    Watch watch = given.watch(recordingWatchListener);
    given.put("a"); // revision 2
    var mad = server.stream();

    mad.put(nonsense().get(index).apply(mad).build());
    given.run();
    assertThat(mad.cancelled).isEqualTo("its watches moved to another stream");
    given.advance(ofMillis(20));
    given.put("b");

    assertThat(watch.state()).isEqualTo(WatchState.ACTIVE);
    assertThat(recordingWatchListener.changes()).isEqualTo(given.changesFrom(2));
  }

  @ParameterizedTest
  @MethodSource("wrongEvents")
  void onlyTheWatchThatReceivesInvalidEventsFailsOver(List<Event> events) {
    Watch watch = given.watch(recordingWatchListener);
    var neighbour = new WatchFixture.RecordingWatchListener();
    given.watch(neighbour);
    given.put("a"); // revision 2
    var shared = server.stream();

    shared.put(shared.message(FIRST_ID).addAllEvents(events).build());
    given.run();
    assertThat(watch.state()).isEqualTo(WatchState.DISCONNECTED);
    given.put("b");
    given.advance(ofMillis(20));
    given.put("c");

    assertThat(recordingWatchListener.changes()).isEqualTo(given.changesFrom(2)).hasSize(3);
    assertThat(neighbour.events).as("without a break").isEqualTo(given.changesFrom(2));
    assertThat(server.open()).extracting(stream -> stream.endpoint).containsExactly(A, B);
    assertThat(server.watches()).isEqualTo(2);
  }

  @Test
  void ignoresInFlightEventsForAClosedWatch() {
    Watch watch = given.watch(new WatchFixture.RecordingWatchListener());
    given.watch(recordingWatchListener);

    watch.close();
    server.stream().put(server.stream().message(FIRST_ID).addEvents(event(2)).build());
    given.put("a");

    assertThat(server.fakeWatchStreams).hasSize(1);
    assertThat(recordingWatchListener.changes()).hasSize(1);
  }

  @Test
  void reauthenticatesAfterARejectedTokenWithoutDisturbingOtherWatches() {
    given.watch(recordingWatchListener);
    server.refusal =
        request ->
            server.fakeWatchStreams.size() == 1
                ? "rpc error: code = Unauthenticated desc = etcdserver: invalid auth token"
                : "";

    var refused = given.start(new WatchFixture.RecordingWatchListener(), options -> {});
    given.advance(ofMillis(20));

    assertThat(refused).isCompleted();
    assertThat(server.open()).hasSize(2);
    assertThat(server.fakeWatchStreams.get(0).isTokenRejected).isTrue();
    assertThat(server.fakeWatchStreams.get(1).isTokenRejected).isFalse();
    assertThat(recordingWatchListener.events).as("no break").isEmpty();
  }

  @Test
  void givesUpWhenNewTokensAreRefusedToo() {
    server.refusal = request -> "etcdserver: invalid auth token";

    var refused = given.start(recordingWatchListener, options -> {});
    given.advance(ofSeconds(8));

    assertThat(WatchFixture.exception(refused).code()).isEqualTo(Code.INVALID_AUTH_TOKEN);
    assertThat(server.fakeWatchStreams).hasSize(1 + TokenRejection.MAX_TOKEN_RENEWALS);
    assertThat(server.open()).isEmpty();
  }

  @Test
  void aPermissionDenialFailsOnlyTheDeniedWatch() {
    given.watch(recordingWatchListener);
    server.refusal =
        request -> "rpc error: code = PermissionDenied desc = etcdserver: permission denied";
    server.readFailures.add(failure(Code.PERMISSION_DENIED));

    var denied = given.start(new WatchFixture.RecordingWatchListener(), options -> {});
    given.put("a");

    assertThat(WatchFixture.exception(denied).code()).isEqualTo(Code.PERMISSION_DENIED);
    assertThat(recordingWatchListener.changes()).hasSize(1);
    assertThat(server.fakeWatchStreams).hasSize(1);
    assertThat(server.reads).hasSize(1);
  }

  /** etcd 3.4 reports an expired token as "permission denied". */
  @Test
  void resumesIfAPermissionDenialWasCausedByAnExpiredToken() {
    Watch watch = given.watch(recordingWatchListener);
    given.put("a");
    server.stream().end(failure(Code.UNAVAILABLE));
    server.refusal =
        request -> server.fakeWatchStreams.size() == 2 ? "etcdserver: permission denied" : "";
    given.put("b");

    given.advance(ofMillis(60));

    assertThat(server.reads).hasSize(1);
    assertThat(server.fakeWatchStreams).hasSize(3);
    assertThat(server.fakeWatchStreams.get(1).isTokenRejected).isTrue();
    assertThat(watch.state()).isEqualTo(WatchState.ACTIVE);
    assertThat(recordingWatchListener.changes()).isEqualTo(given.changesFrom(2));
  }

  @ParameterizedTest
  @CsvSource({"mvcc: watcher range is empty,true", "etcdserver: no leader,false", "whatever,false"})
  void failsCreationOnlyOnPermanentErrors(String reason, boolean ends) {
    server.refusal = request -> server.fakeWatchStreams.size() < 3 ? reason : "";

    var watch = given.start(recordingWatchListener, options -> {});
    for (int i = 0; i < 4; i++) {
      given.advance(ofSeconds(1));
      server.refusal = i > 0 ? request -> "" : server.refusal;
    }

    assertThat(watch.isCompletedExceptionally()).isEqualTo(ends);
    assertThat(watch).isDone();
  }

  @Test
  void failsCreationIfAuthenticationFails() {
    server.beforeSending =
        (fakeWatchStream, message) -> fakeWatchStream.end(failure(Code.AUTH_FAILED));

    var watch = given.start(recordingWatchListener, options -> {});

    assertThat(WatchFixture.exception(watch).code()).isEqualTo(Code.AUTH_FAILED);
  }

  @Test
  void flowControlAllowsFourUnprocessedMessages() {
    var sent = new ArrayList<WatchResponse>();
    given.watch(recordingWatchListener, options -> options.startRevision(Revision.of(2)));
    server.historyBatch = 1;
    for (int i = 0; i < 100; i++) {
      store.put("key" + i);
    }

    server.beforeSending = (fakeWatchStream, message) -> sent.add(message);
    server.pump();
    assertThat(sent).as("before the first was handled").hasSize(4);
    given.run();

    assertThat(recordingWatchListener.changes()).hasSize(100);
  }

  @Test
  void deliversCompleteRevisionsBeforeTheLastFragmentArrives() {
    server.fragment = 2;
    given.store.put("a");
    given.store.put("b");
    given.store.put("c", "d", "e");
    server.beforeSending =
        (fakeWatchStream, message) -> {
          if (message.getEventsCount() > 0 && !message.getFragment()) {
            fakeWatchStream.end(null);
          }
        };

    Watch watch =
        given.watch(recordingWatchListener, options -> options.startRevision(Revision.of(2)));

    assertThat(recordingWatchListener.changes()).isEqualTo(given.changesFrom(2).subList(0, 2));
    assertThat(watch.revision()).isEqualTo(Revision.of(3));
    assertThat(Bytes.utf8("b"))
        .isEqualTo(((WatchEvent.Put) recordingWatchListener.changes().get(1)).kv().key());
  }
}
