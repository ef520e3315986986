package dev.rondo.etcd.integration.watch;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.integration.HeldResponses;
import dev.rondo.etcd.integration.RecordedEvents;
import dev.rondo.etcd.integration.SharedCluster;
import dev.rondo.etcd.kv.cache.CacheState;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchEnd;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.etcd.GrpcProxy;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests watches through etcd's gRPC proxy, which chooses their ids itself and answers their
 * creations in any order: at once if another client already watches the range.
 */
@Timeout(120)
@ParameterizedClass(name = "{0}")
@MethodSource("clusters")
class WatchThroughProxyTest {
  private static final int CACHES = 20;

  private final SharedCluster shared;

  WatchThroughProxyTest(SharedCluster shared) {
    this.shared = shared;
  }

  /** Returns a cluster of each etcd that runs as a process, because only these have a proxy. */
  static Stream<SharedCluster> clusters() {
    return EtcdBackend.processes().stream()
        .map(backend -> new SharedCluster(backend, backend.cluster().members(3).start()));
  }

  @Test
  void eachCacheHasTheKeysOfItsOwnRangeAfterAReconnect() {
    try (GrpcProxy proxy = GrpcProxy.start(shared.cluster());
        TcpProxy link = TcpProxy.to("127.0.0.1", URI.create(proxy.endpoint()).getPort());
        Etcd client = Etcd.builder().endpoints("http://" + link.authority()).build();
        Etcd other = Etcd.builder().endpoints(proxy.endpoint()).build();
        Etcd writer = Etcd.builder().endpoints(shared.cluster().endpoints()).build()) {
      List<KeyCache> caches = caches(client);
      for (int i = 0; i < CACHES; i += 2) {
        var unused = other.kv().watch(range(i), batch -> {});
      }
      assertThatEachHasItsOwn(caches, writer, "created");

      link.refuse();
      awaitAll(caches, CacheState.DISCONNECTED);
      link.heal();
      awaitAll(caches, CacheState.ACTIVE);

      assertThatEachHasItsOwn(caches, writer, "reconnected");
    }
  }

  @Test
  void stalenessGrowsWhileTheMemberThatServesTheProxysStreamIsFrozen() {
    EtcdCluster cluster = shared.cluster();
    List<EtcdMember> followers = cluster.followers();
    try (GrpcProxy proxy = GrpcProxy.start(cluster, followers);
        Etcd client = Etcd.builder().endpoints(proxy.endpoint()).build();
        Etcd writer = Etcd.builder().endpoints(cluster.leader().endpoint()).build();
        KeyCache cache = client.kv().cache(KeyRange.prefix("frozen/"))) {
      String before = eventsSent(followers.get(0));
      cache.awaitRevision(writer.kv().put("frozen/key", "old").header().revision());
      long opened = System.nanoTime();
      await("that an idle cache counts as current")
          .until(() -> cache.staleness().plusSeconds(2).toNanos() < System.nanoTime() - opened);
      EtcdMember serving = followers.get(eventsSent(followers.get(0)).equals(before) ? 1 : 0);

      serving.pause();
      try {
        writer.kv().put("frozen/key", "new");
        long written = System.nanoTime();

        await()
            .until(
                () -> {
                  Duration age = Duration.ofNanos(System.nanoTime() - written);
                  Duration staleness = cache.staleness();
                  assertThat(cache.get("frozen/key").orElseThrow().value().utf8()).isEqualTo("old");
                  assertThat(staleness).isGreaterThanOrEqualTo(age);
                  return age.toSeconds() >= 4;
                });
      } finally {
        serving.resume();
      }
    }
  }

  private static String eventsSent(EtcdMember member) {
    return member
        .metrics()
        .lines()
        .filter(line -> line.startsWith("etcd_debugging_mvcc_events_total"))
        .findAny()
        .orElseThrow();
  }

  @Test
  void aWriteWhoseResponseIsTooLargeForTheProxyHasAnUnknownOutcome() {
    try (GrpcProxy proxy =
            GrpcProxy.start(shared.cluster(), "--max-send-bytes=8000", "--max-recv-bytes=10000");
        Etcd client = Etcd.builder().endpoints(proxy.endpoint()).build()) {
      KeyRange large = KeyRange.prefix("large/");
      client.kv().put("large/1", "x".repeat(6_000));
      client.kv().put("large/2", "x".repeat(6_000));

      EtcdException failure =
          catchThrowableOfType(
              EtcdException.class, () -> client.kv().delete(large, delete -> delete.prevKv()));

      assertThat(client.kv().get(large).kvs()).isEmpty();
      assertThat(failure.outcome()).isEqualTo(WriteOutcome.UNKNOWN);
      assertThat(failure.code()).isEqualTo(Code.RESPONSE_TOO_LARGE);
    }
  }

  @Test
  void cachesKeepUpdatingWhenAProxyAndAMemberAreKilled() {
    EtcdCluster cluster = shared.cluster();
    EtcdMember lost = cluster.leader();
    try (GrpcProxy first = GrpcProxy.start(cluster);
        GrpcProxy second = GrpcProxy.start(cluster);
        Etcd client = Etcd.builder().endpoints(first.endpoint(), second.endpoint()).build();
        Etcd writer = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      List<KeyCache> caches = caches(client);

      first.kill();
      assertThatEachHasItsOwn(caches, writer, "one proxy");
      lost.kill();
      assertThatEachHasItsOwn(caches, writer, "two members");
      first.restart();
      second.kill();
      assertThatEachHasItsOwn(caches, writer, "the other proxy");
    } finally {
      lost.restart();
      cluster.awaitHealthy(PATIENCE);
    }
  }

  /** The proxy does not respond to requests for progress. */
  @Test
  void aCacheReachesARevisionThoughItsRangeIsQuiet() {
    try (GrpcProxy proxy = GrpcProxy.start(shared.cluster());
        Etcd client = Etcd.builder().endpoints(proxy.endpoint()).build();
        KeyCache cache = client.kv().cache(range(0))) {
      for (int i = 0; i < 3; i++) {
        Revision elsewhere = client.kv().put("elsewhere", "value").header().revision();

        assertThat(cache.awaitRevision(elsewhere).revision()).isGreaterThanOrEqualTo(elsewhere);
      }
      assertThat(proxy.isRunning()).isTrue();
    }
  }

  /** The proxy hides which member serves the watch, so no version is trusted. */
  @Test
  void aWatchFromACompactedDeleteEnds() {
    try (GrpcProxy proxy = GrpcProxy.start(shared.cluster());
        Etcd client = Etcd.builder().endpoints(proxy.endpoint()).build()) {
      client.kv().put("gone", "");
      Revision deleted = client.kv().delete("gone").header().revision();
      client.kv().compact(deleted, compact -> compact.physical());
      RecordedEvents heard = new RecordedEvents();

      client.kv().watch(KeyRange.key("gone"), options -> options.startRevision(deleted), heard);

      heard.awaitEnd();
      assertThat(heard.ends).containsExactly(new WatchEnd.Compacted(deleted.next()));
    }
  }

  /** The proxy keeps a compacted watch until it is cancelled, and merges others into it. */
  @Test
  void aCompactedWatchDoesNotSilenceLaterOnesOfItsRange() {
    // Keeps the client's own check from finding the compaction before the server reports it.
    var held =
        new HeldResponses(
            method ->
                method.equals("Range")
                    ? new CompletableFuture<>()
                    : CompletableFuture.completedFuture(null));
    GrpcTuning lateReads = GrpcTuning.builder().interceptor(held).build();
    try (GrpcProxy proxy = GrpcProxy.start(shared.cluster(), List.of(shared.cluster().leader()));
        Etcd client = Etcd.builder().endpoints(proxy.endpoint()).grpc(lateReads).build()) {
      KeyRange key = KeyRange.key("merged");
      Revision first = client.kv().put("merged", "old").header().revision();
      client.kv().compact(client.kv().put("merged", "new").header().revision());
      var unusedKeepsStreamOpen = client.kv().watch(range(0), batch -> {});
      RecordedEvents compacted = new RecordedEvents();
      client.kv().watch(key, options -> options.startRevision(first), compacted);
      compacted.awaitEnd();

      Watch later = client.kv().watch(key, batch -> {});

      for (int i = 0; i < 3; i++) {
        Revision put = client.kv().put("merged", "later").header().revision();
        await().untilAsserted(() -> assertThat(later.revision()).isEqualTo(put));
      }
    }
  }

  private static KeyRange range(int number) {
    return KeyRange.prefix("range-%02d/".formatted(number));
  }

  private static List<KeyCache> caches(Etcd client) {
    return IntStream.range(0, CACHES)
        .mapToObj(i -> client.kv().async().cache(range(i)))
        .toList()
        .stream()
        .map(CompletableFuture::join)
        .toList();
  }

  private static void awaitAll(List<KeyCache> caches, CacheState state) {
    await().until(() -> caches.stream().allMatch(cache -> cache.state() == state));
  }

  /** Writes a key into each range, and waits until the caches have them. */
  private static void assertThatEachHasItsOwn(List<KeyCache> caches, Etcd writer, String key) {
    List<Bytes> written = new ArrayList<>();
    for (KeyCache cache : caches) {
      Bytes own = Bytes.utf8(cache.range().start().utf8() + key);
      writer.kv().put(own, Bytes.utf8("value"));
      written.add(own);
    }
    await()
        .untilAsserted(
            () ->
                assertThat(IntStream.range(0, CACHES))
                    .allMatch(i -> caches.get(i).get(written.get(i)).isPresent()));
    assertThat(caches)
        .allSatisfy(
            cache -> assertThat(cache.snapshot().map().keySet()).allMatch(cache.range()::contains));
  }
}
