package dev.rondo.etcd.kv.watch.stream;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEndedException;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchListener;
import dev.rondo.etcd.kv.watch.WatchOptions;
import dev.rondo.etcd.kv.watch.WatchState;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.RangeResponse;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests watches with real sockets and threads. */
@Timeout(60)
@Slow
class WatchOverConnectionTest {
  @AutoClose private final WatchServers given = new WatchServers();
  private final List<WatchEvent> heard = new CopyOnWriteArrayList<>();

  private Watch watch(Consumer<WatchOptions> options) {
    return given.kv.watch(KeyRange.all(), options, batch -> heard.addAll(batch.events()));
  }

  private void awaitChanges(int count) {
    await().until(() -> changes().size() >= count);
  }

  private List<Long> changes() {
    return heard.stream()
        .filter(WatchEvent.Put.class::isInstance)
        .map(event -> event.revision().value())
        .toList();
  }

  @Test
  void acceptsALambdaAsTheListenerWithoutOptions() {
    List<WatchBatch> batches = new CopyOnWriteArrayList<>();
    given.kv.watch(KeyRange.all(), batches::add);
    given.kv.async().watch(KeyRange.all(), batches::add).join();

    given.put("a");

    await().until(() -> batches.size() == 2);
  }

  static Stream<Arguments> ends() {
    return Arrays.stream(Status.Code.values())
        .flatMap(code -> Stream.of(Arguments.of(code, null), Arguments.of(code, "some text")));
  }

  /** The status {@code OK} covers a stream that the server ends normally. */
  @ParameterizedTest
  @MethodSource("ends")
  @Execution(ExecutionMode.CONCURRENT)
  void resumesHoweverTheStreamEnds(Status.Code code, String text) {
    given.gate =
        (call, create) -> {
          boolean isFirst = given.calls().size() == 1;
          if (isFirst) {
            call.fail(code.toStatus().withDescription(text)); // before the watch is created
          }
          return !isFirst;
        };
    given.store.put("a");

    Watch watch = watch(options -> options.startRevision(Revision.of(2)));
    awaitChanges(1);
    given.calls().forEach(call -> call.fail(code.toStatus().withDescription(text)));
    given.put("b");
    awaitChanges(2);
    given.put("c");
    awaitChanges(3);

    assertThat(changes()).containsExactly(2L, 3L, 4L);
    assertThat(watch.state()).isEqualTo(WatchState.ACTIVE);
    assertThat(watch.end()).isEmpty();
  }

  private enum Break {
    GO_AWAY,
    CUT,
    CRASH,
    BLACK_HOLE,
    SWAP
  }

  private void disturb(ScriptedServer server, Break breaking) {
    switch (breaking) {
      case SWAP -> {
        var others = new ArrayList<>(given.servers);
        others.remove(server);
        given.connection.replaceEndpoints(others.stream().map(ScriptedServer::endpoint).toList());
      }
      case GO_AWAY -> server.goAway();
      case CUT -> server.proxy().cut();
      case CRASH -> server.stop();
      case BLACK_HOLE -> server.proxy().blackhole();
    }
  }

  @ParameterizedTest
  @EnumSource
  @Execution(ExecutionMode.CONCURRENT)
  void resumesHoweverTheConnectionBreaks(Break breaking) {
    Watch watch = watch(options -> {});
    given.put("a");
    awaitChanges(1);

    disturb(given.busy(), breaking);
    given.put("b");
    awaitChanges(2);
    await().until(() -> given.open() >= 1);
    given.put("c");
    awaitChanges(3);

    assertThat(changes()).containsExactly(2L, 3L, 4L);
    assertThat(watch.end()).isEmpty();
  }

  /**
   * etcd first registers a watch, and only then reads the revision for the create response, so a
   * change can happen in between.
   */
  @Test
  void aChangeDuringWatchCreationDoesNotDisturbOtherWatches() {
    List<WatchEvent> neighbour = new CopyOnWriteArrayList<>();
    given.kv.watch(KeyRange.all(), batch -> neighbour.addAll(batch.events()));
    given.whenRegistered =
        () -> {
          given.whenRegistered = () -> {};
          given.put("busy"); // revision 2
        };

    Watch watch = watch(options -> {});
    assertThat(watch.revision()).isEqualTo(Revision.of(2));
    given.put("later");
    awaitChanges(1);
    await().until(() -> neighbour.size() >= 2);

    assertThat(changes()).containsExactly(3L);
    assertThat(neighbour).as("without a break").allMatch(WatchEvent.Put.class::isInstance);
    assertThat(given.calls()).as("streams").hasSize(1);
  }

  @Test
  void aMessageThatIsTooLargeEndsItsWatchAndNoOther() {
    try (var small = new WatchServers(settings -> settings.maxResponseBytes(1_000))) {
      var told = new CopyOnWriteArrayList<WatchEvent>();
      var others =
          Stream.generate(
                  () ->
                      small.kv.watch(
                          KeyRange.all(),
                          WatchOptions::noPuts,
                          batch -> told.addAll(batch.events())))
              .limit(5)
              .toList();
      try (var changes = small.kv.watchIterator(KeyRange.all())) {
        small.put("a");
        small.put("b".repeat(2_000));
        assertThat(changes.next().revision()).isEqualTo(Revision.of(2));

        var failure =
            catchThrowableOfType(
                WatchEndedException.class, () -> changes.forEachRemaining(it -> {}));
        await().until(() -> others.stream().allMatch(it -> isActive(it)));
        small.delete("a");
        await().until(() -> deletions(told) == 5);

        assertThat(failure.code()).isEqualTo(Code.RESPONSE_TOO_LARGE);
        assertThat(failure.end()).isEqualTo(new WatchEnd.TooLarge(Revision.of(3)));
      }
    }
  }

  private static boolean isActive(Watch watch) {
    return watch.state() == WatchState.ACTIVE;
  }

  private static long deletions(List<WatchEvent> told) {
    return told.stream().filter(WatchEvent.Delete.class::isInstance).count();
  }

  @Test
  void aListenerCanMakeBlockingCalls() {
    given.servers.forEach(
        server ->
            server.on(
                KVGrpc.getRangeMethod(),
                (request, call) -> call.reply(RangeResponse.getDefaultInstance())));
    var found = new CompletableFuture<Boolean>();
    var unused =
        given.kv.watch(KeyRange.all(), batch -> found.complete(given.kv.get("key").isPresent()));

    given.put("a");

    await().until(found::isDone);
    assertThat(found.join()).isFalse();
  }

  @Test
  void callsTheListenerWithOneBatchAtATime() {
    var isBusy = new AtomicBoolean();
    var overlaps = new CopyOnWriteArrayList<Revision>();
    var unused =
        given.kv.watch(
            KeyRange.all(),
            batch -> {
              if (!isBusy.compareAndSet(false, true)) {
                overlaps.add(batch.revision());
              }
              Thread.onSpinWait();
              heard.addAll(batch.events());
              isBusy.set(false);
            });

    for (int i = 0; i < 500; i++) {
      given.put("key");
    }
    awaitChanges(500);

    assertThat(overlaps).isEmpty();
    assertThat(changes()).isSorted().hasSize(500);
  }

  @Test
  void failsIfTheWatchIsNotCreatedInTime() {
    given.gate = (call, create) -> false;

    KvClient hasty = given.kv.with(call -> call.timeout(ofMillis(100)));

    var failure =
        catchThrowableOfType(EtcdException.class, () -> hasty.watch(KeyRange.all(), batch -> {}));

    assertThat(failure.code()).isEqualTo(Code.DEADLINE_EXCEEDED);
    assertThat(failure).hasMessageContaining("not created within 100 ms");
    await().until(() -> given.open() == 0);
  }

  @Test
  void interruptingTheCallerClosesTheWatch() throws InterruptedException {
    given.gate = (call, create) -> false;
    var failure = new AtomicReference<EtcdException>();
    var caller =
        new Thread(
            () ->
                failure.set(catchThrowableOfType(EtcdException.class, () -> watch(options -> {}))));
    caller.start();
    await().until(() -> given.open() == 1);

    caller.interrupt();
    caller.join();

    assertThat(failure.get().code()).isEqualTo(Code.CANCELLED);
    await().until(() -> given.open() == 0);
  }

  @Test
  void endsWhenTheConnectionCloses() {
    var end = new CompletableFuture<WatchEnd>();
    Watch watch =
        given.kv.watch(
            KeyRange.all(),
            new WatchListener() {
              @Override
              public void onBatch(WatchBatch batch) {}

              @Override
              public void onEnd(WatchEnd reason) {
                end.complete(reason);
              }
            });

    given.connection.close();

    await().until(end::isDone);
    assertThat(end.join()).isEqualTo(new WatchEnd.ConnectionClosed());
    assertThat(watch.state()).isEqualTo(WatchState.ENDED);
    var late = catchThrowableOfType(EtcdException.class, () -> watch(options -> {}));
    assertThat(late.code()).isEqualTo(Code.CLOSED);
  }

  @Test
  void theIteratorReturnsBatchesAndTracksTheConsumedRevision() {
    try (var changes = given.kv.watchIterator(KeyRange.all())) {
      given.put("a", "b");
      assertThat(changes.hasNext()).isTrue();
      assertThat(changes.next().events())
          .extracting(event -> ((WatchEvent.Put) event).kv().key().utf8())
          .containsExactly("a", "b");
      assertThat(changes.next(ofMillis(1))).isEmpty();
      given.put("c", "d");

      assertThat(changes.next(ofSeconds(20)).orElseThrow().events()).hasSize(2);
      given.put("e", "f");
      assertThat(changes.next().revision()).isEqualTo(Revision.of(4));
      assertThat(changes.watch().revision())
          .as("that one is not consumed yet")
          .isEqualTo(Revision.of(3));
      assertThat(changes.next(ofMillis(1))).isEmpty();
      assertThat(changes.watch().revision()).isEqualTo(Revision.of(4));
      assertThat(changes.watch().state()).isEqualTo(WatchState.ACTIVE);
    }
    await().until(() -> given.open() == 0);
  }

  @Test
  void closingTheIteratorUnblocksHasNext() throws InterruptedException {
    var changes = given.kv.watchIterator(KeyRange.all());
    var result = new AtomicReference<Boolean>();
    var waiting = new Thread(() -> result.set(changes.hasNext()));
    waiting.start();
    await().until(() -> waiting.getState() == Thread.State.TIMED_WAITING);

    changes.close();
    waiting.join();

    assertThat(result.get()).isFalse();
    assertThatThrownBy(changes::next)
        .isInstanceOf(NoSuchElementException.class)
        .hasMessage("the watch was closed; check hasNext() before you call next()");
  }

  @Test
  void iterationSurvivesAnInterrupt() {
    try (var changes = given.kv.watchIterator(KeyRange.all())) {
      Thread.currentThread().interrupt();
      var failure = catchThrowableOfType(EtcdException.class, changes::hasNext);
      assertThat(Thread.interrupted()).isTrue();
      given.put("a");

      assertThat(failure.code()).isEqualTo(Code.CANCELLED);
      assertThat(changes.next().revision()).isEqualTo(Revision.of(2));
    }
  }

  @Test
  void theIteratorThrowsTheEndReasonAfterTheLastBatch() {
    var changes = given.kv.watchIterator(KeyRange.all());
    given.put("a");
    assertThat(changes.hasNext()).isTrue();
    given.connection.close();

    assertThat(changes.next().revision()).isEqualTo(Revision.of(2));
    var closed = catchThrowableOfType(WatchEndedException.class, changes::hasNext);

    assertThat(closed.code()).isEqualTo(Code.CLOSED);
    assertThat(closed.end()).isEqualTo(new WatchEnd.ConnectionClosed());
    var other = given.kv;
    assertThatThrownBy(() -> other.watchIterator(KeyRange.all())).isInstanceOf(EtcdException.class);
  }
}
