package dev.rondo.etcd.integration.watch;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.integration.RecordedEvents;
import dev.rondo.etcd.integration.SingleMember;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.cache.CacheState;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchBatch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.kv.watch.WatchListener;
import dev.rondo.etcd.kv.watch.WatchState;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.etcd.EtcdVersion;
import dev.rondo.etcd.wire.WatchGrpc;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.common.exception.CompactedException;
import io.etcd.jetcd.options.WatchOption;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests watches whose next revision is compacted in ways that old versions of etcd do not report.
 * They drop the deletes of the compacted revision itself, and notices that find their queue full.
 */
@Timeout(120)
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.integration.SingleMember#ofEach")
class IncompleteHistoryTest {

  @Parameter SingleMember member;

  private final RecordedEvents heard = new RecordedEvents();
  private final RequestCounter watchStreams = RequestCounter.ofCalls(WatchGrpc.getWatchMethod());
  private String prefix;
  private KvClient direct;
  private TcpProxy link;
  private Etcd client; // over the link
  private KvClient kv;

  @BeforeEach
  void connect() {
    prefix = member.newPrefix();
    direct = member.kv().namespace(prefix);
    URI endpoint = URI.create(member.cluster().member(0).endpoint());
    link = TcpProxy.to(endpoint.getHost(), endpoint.getPort());
    client =
        Etcd.builder()
            .endpoints("http://" + link.authority())
            .grpc(GrpcTuning.builder().interceptor(watchStreams).build())
            .build();
    kv = client.kv().namespace(prefix);
    direct.put("gone", "");
  }

  @AfterEach
  void close() {
    link.heal();
    client.close();
    link.close();
  }

  private Revision put(String key) {
    return direct.put(key, "").header().revision();
  }

  private Revision compactAt(Revision revision) {
    direct.compact(revision, compact -> compact.physical());
    return revision;
  }

  private Revision deleteAndCompactThere() {
    return compactAt(direct.delete("gone").header().revision());
  }

  private boolean keepsDeletes() {
    EtcdVersion version = member.backend().version();
    return version.isAtLeast(3, 6) || version.patch() >= (version.isAtLeast(3, 5) ? 18 : 36);
  }

  /** A member that keeps the delete delivers it. With any other, the watch must end. */
  private void assertThatTheDeleteIsNotMissed(Revision deleted) {
    put("later");
    await().until(() -> !heard.ends.isEmpty() || heard.told().contains("later="));
    if (keepsDeletes()) {
      assertThat(heard.told()).endsWith("-gone", "later=");
    } else {
      assertThat(heard.told()).doesNotContain("later=");
      assertThat(heard.ends).containsExactly(new WatchEnd.Compacted(deleted.next()));
    }
  }

  @Test
  void aCacheDropsAKeyDeletedAtTheCompactionRevision() {
    KeyCache cache = kv.cache(KeyRange.all());
    link.refuse();
    await().until(() -> cache.state() == CacheState.DISCONNECTED);

    deleteAndCompactThere();
    link.heal();

    assertThat(cache.awaitRevision(put("later")).get("gone")).isEmpty();
  }

  @Test
  void aWatchThatResumesDoesNotMissTheDelete() {
    Watch watch = kv.watch(KeyRange.all(), heard);
    link.refuse();
    await().until(() -> watch.state() == WatchState.DISCONNECTED);

    Revision deleted = deleteAndCompactThere();
    link.heal();

    assertThatTheDeleteIsNotMissed(deleted);
  }

  @Test
  void aWatchStartingAtTheCompactionRevisionDoesNotMissTheDelete() {
    Revision deleted = deleteAndCompactThere();

    kv.watch(KeyRange.all(), options -> options.startRevision(deleted), heard);

    assertThatTheDeleteIsNotMissed(deleted);
  }

  @Test
  void aWatchWhoseBufferWasFullDoesNotMissTheDelete() {
    CompletableFuture<Void> released = new CompletableFuture<>();
    Watch watch =
        kv.watch(
            KeyRange.all(),
            options -> options.bufferEvents(1),
            new WatchListener() {
              @Override
              public void onBatch(WatchBatch batch) {
                released.join();
                heard.onBatch(batch);
              }

              @Override
              public void onEnd(WatchEnd end) {
                heard.onEnd(end);
              }
            });
    put("fills");

    Revision deleted = deleteAndCompactThere();
    await().until(() -> watch.state() == WatchState.BEHIND);
    released.complete(null);

    assertThatTheDeleteIsNotMissed(deleted);
  }

  /** etcd sends 1,000 revisions, and then waits for 100 ms before it sends the next ones. */
  @Test
  void aCompactionBetweenTwoBatchesOfPastEventsDoesNotHideTheDelete() {
    Revision start = put("first");
    Stream.generate(() -> direct.async().put("filler", ""))
        .limit(999)
        .toList()
        .forEach(CompletableFuture::join);
    Revision deleted = direct.delete("gone").header().revision();
    put("later");
    List<String> keys = new CopyOnWriteArrayList<>();

    Watch watch =
        kv.watch(
            KeyRange.all(),
            options -> options.startRevision(start).bufferEvents(2_000),
            batch -> {
              if (keys.isEmpty()) {
                compactAt(deleted);
              }
              batch.events().forEach(event -> keys.add(((WatchEvent.Change) event).key().utf8()));
            });

    await().until(() -> keys.contains("later") || watch.end().isPresent());
    assertThat(keys.contains("later")).isEqualTo(keys.contains("gone"));
  }

  @Test
  void aWatchThatIgnoresDeletesOrStartsAfterTheCompactionRevisionSucceeds() {
    Revision compacted = compactAt(put("first"));
    put("second");
    RecordedEvents puts = new RecordedEvents();

    kv.watch(KeyRange.all(), options -> options.startRevision(compacted).noDeletes(), puts);
    kv.watch(KeyRange.all(), options -> options.startRevision(compacted.next()), heard);

    puts.awaitChanges(2);
    heard.awaitChanges(1);
    assertThat(puts.told()).containsExactly("first=", "second=");
    assertThat(heard.told()).containsExactly("second=");
  }

  @Test
  void aWaiterAcquiresALockReleasedAtTheCompactionRevision() {
    HeldLock held = member.client().coordination().lock(prefix + "lock").acquire(PATIENCE);
    CompletableFuture<HeldLock> waiter =
        client.coordination().lock(prefix + "lock").acquireAsync(Duration.ofMinutes(1));
    await().until(() -> watchStreams.count() > 0);
    link.refuse();

    held.close();
    compactAt(direct.getWithHeader("gone").header().revision());
    link.heal();

    assertThat(waiter).succeedsWithin(PATIENCE);
  }

  @Test
  void jetcdsWatchDoesNotMissTheDelete() {
    Revision deleted = deleteAndCompactThere();
    CompletableFuture<Object> first = new CompletableFuture<>();
    try (Client jetcd = Client.builder().endpoints("http://" + link.authority()).build()) {

      jetcd
          .getWatchClient()
          .watch(
              ByteSequence.from(prefix, UTF_8),
              WatchOption.builder().isPrefix(true).withRevision(deleted.value()).build(),
              response -> first.complete(response.getEvents().get(0).getEventType().name()),
              first::complete);
      put("later");

      if (keepsDeletes()) {
        assertThat(first).succeedsWithin(PATIENCE).isEqualTo("DELETE");
      } else {
        assertThat(first).succeedsWithin(PATIENCE).isInstanceOf(CompactedException.class);
      }
    }
  }

  /** A stream has more watches than the 128 notices that etcd queues for it. */
  @Test
  void eachOfManyDisconnectedWatchesReportsTheCompaction() {
    List<Watch> watches = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      watches.add(kv.watch(KeyRange.all(), batch -> {}));
    }
    link.refuse();
    await().until(() -> watches.stream().allMatch(each -> each.state() == WatchState.DISCONNECTED));

    put("missed");
    put("missed too");
    Revision compacted = compactAt(put("kept"));
    link.heal();

    await()
        .untilAsserted(
            () ->
                assertThat(watches.stream().filter(each -> each.end().isEmpty()).count()).isZero());
    assertThat(watches)
        .allSatisfy(each -> assertThat(each.end()).contains(new WatchEnd.Compacted(compacted)));
  }
}
