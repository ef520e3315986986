package dev.rondo.etcd.kv.watch.stream;

import static dev.rondo.etcd.kv.watch.stream.FakeWatchServer.failure;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.TokenRejection;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchOptions;
import dev.rondo.etcd.kv.watch.WatchState;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ResyncTest {
  private final WatchFixture given = new WatchFixture();
  private final FakeWatchServer server = given.server;
  private final WatchFixture.RecordingWatchListener recordingWatchListener =
      new WatchFixture.RecordingWatchListener();

  /**
   * Puts five keys, compacts the store at revision 6, and starts a watch at the compacted revision
   * 2, so that the watch has to resync.
   */
  private CompletableFuture<Watch> start(int bufferEvents) {
    for (int i = 0; i < 5; i++) {
      given.store.put("key" + i);
    }
    given.store.compact(6);
    return given.start(
        recordingWatchListener,
        options ->
            options.startRevision(Revision.of(2)).resyncWhenCompacted().bufferEvents(bufferEvents));
  }

  private List<String> keys() {
    return recordingWatchListener.notices(WatchEvent.Resynced.class).stream()
        .flatMap(part -> part.kvs().stream())
        .map(KeyValue::key)
        .map(key -> key.utf8())
        .toList();
  }

  @Test
  void deliversTheCurrentContentsAndThenLaterChanges() {
    Watch watch = start(100).join();

    assertThat(keys()).containsExactly("key0", "key1", "key2", "key3", "key4");
    assertThat(recordingWatchListener.events).hasSize(1);
    assertThat(watch.revision()).isEqualTo(Revision.of(6));
    assertThat(watch.state()).isEqualTo(WatchState.ACTIVE);
    given.put("key5");

    assertThat(recordingWatchListener.changes()).isEqualTo(given.changesFrom(7)).hasSize(1);
    assertThat(recordingWatchListener.ends).isEmpty();
  }

  @Test
  void currentFirstDeliversTheContentsBeforeChanges() {
    given.store.put("a", "b");

    Watch watch = given.watch(recordingWatchListener, WatchOptions::currentFirst);
    given.put("c");

    assertThat(keys()).containsExactly("a", "b");
    assertThat(recordingWatchListener.changes()).isEqualTo(given.changesFrom(3)).hasSize(1);
    assertThat(watch.revision()).isEqualTo(Revision.of(3));
  }

  @Test
  void currentFirstFailsCreationWithoutReadPermission() {
    server.readFailures.add(failure(Code.PERMISSION_DENIED));

    var watch = given.start(recordingWatchListener, WatchOptions::currentFirst);

    assertThat(WatchFixture.exception(watch).code()).isEqualTo(Code.PERMISSION_DENIED);
  }

  @Test
  void deliversBufferSizedPagesAtOneRevision() {
    for (int i = 0; i < 5; i++) {
      given.store.put("key" + i);
    }
    given.store.compact(6);
    recordingWatchListener.onBatch = batch -> given.store.put("late");

    given.watch(
        recordingWatchListener,
        options -> options.startRevision(Revision.of(2)).resyncWhenCompacted().bufferEvents(2));
    given.run();

    var parts = recordingWatchListener.notices(WatchEvent.Resynced.class);
    assertThat(parts).extracting(part -> part.kvs().size()).containsExactly(2, 2, 1);
    assertThat(parts).extracting(WatchEvent.Resynced::isFirst).containsExactly(true, false, false);
    assertThat(parts).extracting(WatchEvent.Resynced::isLast).containsExactly(false, false, true);
    assertThat(parts).extracting(WatchEvent.Resynced::revision).containsOnly(Revision.of(6));
    assertThat(keys()).doesNotContain("late");
    assertThat(recordingWatchListener.changes()).isNotEmpty();
  }

  @Test
  void waitsForBufferSpaceBeforeReadingTheNextPage() {
    for (int i = 0; i < 6; i++) {
      given.store.put("key" + i);
    }
    given.store.compact(7);

    var unused =
        given.kv.watch(
            KeyRange.all(),
            options -> options.startRevision(Revision.of(2)).bufferEvents(2).resyncWhenCompacted(),
            recordingWatchListener);
    given.time.runDue(); // runs the client's own tasks, but not the listener

    assertThat(server.reads).as("the next one is read when there is room").hasSize(1);
    given.run();
    assertThat(keys()).hasSize(6);
  }

  @Test
  void restartsIfItsRevisionIsCompactedBetweenPages() {
    for (int i = 0; i < 5; i++) {
      given.store.put("key" + i);
    }
    given.store.compact(6);
    recordingWatchListener.onBatch =
        batch -> {
          if (recordingWatchListener.batches.size() == 1) {
            given.store.delete("key0");
            given.store.compact(7);
          }
        };

    Watch watch =
        given.watch(
            recordingWatchListener,
            options -> options.startRevision(Revision.of(2)).resyncWhenCompacted().bufferEvents(2));
    given.advance(ofMillis(20));

    var parts = recordingWatchListener.notices(WatchEvent.Resynced.class);
    int again =
        parts.lastIndexOf(
            parts.stream().filter(WatchEvent.Resynced::isFirst).reduce((a, b) -> b).orElseThrow());
    assertThat(again).isPositive();
    assertThat(parts.subList(again, parts.size()))
        .extracting(WatchEvent.Resynced::revision)
        .containsOnly(Revision.of(7));
    assertThat(
            parts.subList(again, parts.size()).stream().mapToInt(part -> part.kvs().size()).sum())
        .isEqualTo(4);
    assertThat(watch.revision()).isEqualTo(Revision.of(7));
  }

  @Test
  void deliversAnEmptyPageForAnEmptyRange() {
    given.store.put("a");
    given.store.delete("a");
    given.store.compact(3);

    given.watch(
        recordingWatchListener,
        options -> options.startRevision(Revision.of(1)).resyncWhenCompacted());

    assertThat(recordingWatchListener.events)
        .containsExactly(new WatchEvent.Resynced(Revision.of(3), List.of(), true, 0, false));
  }

  @ParameterizedTest
  @EnumSource(
      names = {
        "UNAVAILABLE",
        "DEADLINE_EXCEEDED",
        "NO_LEADER",
        "UNKNOWN",
        "COMPACTED",
        "MALFORMED_RESPONSE"
      })
  void retriesFailedReads(Code code) {
    server.readFailures.add(failure(code));
    server.readFailures.add(failure(code));

    var unused = start(100);
    assertThat(recordingWatchListener.events).isEmpty();
    given.advance(ofMillis(60));

    assertThat(keys()).hasSize(5);
  }

  @Test
  void reducesThePageSizeIfAResponseIsTooLarge() {
    server.readFailures.add(failure(Code.RESPONSE_TOO_LARGE));
    server.readFailures.add(failure(Code.RESPONSE_TOO_LARGE));

    var unused = start(8);
    given.advance(ofMillis(60));

    assertThat(server.reads).extracting(read -> read.getLimit()).startsWith(8L, 4L, 2L, 2L);
    assertThat(keys()).hasSize(5);
  }

  @Test
  void endsTheWatchIfASingleKeyIsTooLarge() {
    server.readFailures.add(failure(Code.RESPONSE_TOO_LARGE));
    server.readFailures.add(failure(Code.RESPONSE_TOO_LARGE));

    var watch = start(2).join();
    given.advance(ofMillis(20));

    assertThat(watch.state()).isEqualTo(WatchState.ENDED);
    assertThat(recordingWatchListener.ends).containsExactly(new WatchEnd.TooLarge(Revision.of(2)));
    assertThat(given.time.waiting()).isZero();
  }

  @Test
  void endsTheWatchWithoutReadPermission() {
    server.readFailures.add(failure(Code.PERMISSION_DENIED));

    var watch = start(100).join();

    assertThat(watch.state()).isEqualTo(WatchState.ENDED);
    assertThat(recordingWatchListener.ends)
        .singleElement()
        .isInstanceOfSatisfying(
            WatchEnd.Refused.class,
            end -> assertThat(end.failure().code()).isEqualTo(Code.PERMISSION_DENIED));
  }

  @Test
  void endsTheWatchIfAPageIsMalformedAfterOthersWereDelivered() {
    recordingWatchListener.onBatch =
        batch -> server.readFailures.add(failure(Code.MALFORMED_RESPONSE));

    start(2).join();

    assertThat(keys()).containsExactly("key0", "key1");
    assertThat(recordingWatchListener.ends)
        .singleElement()
        .isInstanceOfSatisfying(
            WatchEnd.Refused.class,
            end -> assertThat(end.failure().code()).isEqualTo(Code.MALFORMED_RESPONSE));
  }

  @Test
  void survivesATemporaryAuthenticationFailure() {
    server.readFailures.add(failure(Code.AUTH_FAILED));
    Watch watch = start(100).join();

    given.advance(ofSeconds(1));

    assertThat(watch.state()).isEqualTo(WatchState.ACTIVE);
    assertThat(keys()).hasSize(5);
  }

  @Test
  void keepsRetryingARejectedTokenIfTokenRenewalsAreUnlimited() {
    server.maxTokenRenewals = TokenRejection.UNLIMITED_RENEWALS;
    server.readFailures.add(failure(Code.INVALID_AUTH_TOKEN));
    Watch watch = start(100).join();
    server.refusal = request -> "etcdserver: invalid auth token";

    given.advance(ofSeconds(60));
    assertThat(watch.state()).isEqualTo(WatchState.DISCONNECTED);
    server.refusal = request -> "";
    given.advance(ofSeconds(2));

    assertThat(watch.state()).isEqualTo(WatchState.ACTIVE);
  }

  @Test
  void closingDuringTheBackoffStopsRetries() {
    server.readFailures.add(failure(Code.UNAVAILABLE));
    Watch watch = start(100).join();
    assertThat(watch.state()).isEqualTo(WatchState.RESYNCING);

    watch.close();
    given.advance(ofSeconds(10));

    assertThat(server.reads).hasSize(1);
    assertThat(given.time.waiting()).isZero();
  }

  @Test
  void readsFewerKeysAfterATimeout() {
    server.readFailures.add(failure(Code.DEADLINE_EXCEEDED));

    var unused = start(8);
    given.advance(ofMillis(60));

    assertThat(server.reads).extracting(read -> read.getLimit()).startsWith(8L, 4L, 8L);
    assertThat(keys()).hasSize(5);
  }
}
