package dev.rondo.etcd.integration.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.Assertions.entry;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.grpc.GrpcTuning;
import dev.rondo.etcd.cluster.auth.Permission;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.Op;
import dev.rondo.etcd.kv.Txn;
import dev.rondo.etcd.kv.cache.CacheEnd;
import dev.rondo.etcd.kv.cache.CacheEndedException;
import dev.rondo.etcd.kv.cache.CacheOptions;
import dev.rondo.etcd.kv.cache.CacheSnapshot;
import dev.rondo.etcd.kv.cache.CacheState;
import dev.rondo.etcd.kv.cache.CacheStatus;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.kv.typed.TypedCache;
import dev.rondo.etcd.kv.typed.TypedChange;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.RequestCounter;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** A cache that opens during an outage, and outlasts refusals. */
@Timeout(120)
@Isolated // reads the log
@ParameterizedClass
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#all")
class KeepTryingCacheTest {
  @RegisterExtension final CapturedLog log = new CapturedLog();
  private final List<TypedChange<String>> changes = new CopyOnWriteArrayList<>();
  private final Guarded guarded;
  private final Etcd root;

  KeepTryingCacheTest(EtcdBackend backend) {
    guarded = Guarded.start(backend.cluster().proxied());
    root =
        Etcd.builder()
            .endpoints(guarded.cluster.member(0).directEndpoint())
            .user(Guarded.ROOT, Guarded.ROOT_PASSWORD)
            .build();
  }

  @AfterEach
  void close() {
    root.close();
    guarded.close();
  }

  private TcpProxy proxy() {
    return guarded.cluster.member(0).proxy();
  }

  private TypedCache<String> open(Etcd etcd, String prefix) {
    TypedCache<String> cache =
        etcd.kv().typed(prefix, Codec.utf8()).cache(CacheOptions::keepTrying);
    cache.onChange(changes::add);
    return cache;
  }

  @Test
  void opensDuringAnOutageThatOutlastsTheTimeoutOfCalls() {
    root.kv().put("a/key", "value");
    proxy().refuse();
    try (Etcd alice = guarded.alice()) {
      KvClient impatient = alice.kv().with(call -> call.timeout(Duration.ofSeconds(1)));
      TypedCache<String> cache =
          impatient.typed("a/", Codec.utf8()).cache(CacheOptions::keepTrying);
      List<CacheState> states = new CopyOnWriteArrayList<>();
      cache.untyped().onStateChange(states::add);
      cache.onChange(changes::add);
      await().until(() -> cache.untyped().lastFailure().isPresent());
      assertThat(alice.kv().caches())
          .extracting(CacheStatus::state)
          .containsExactly(CacheState.LOADING);
      var early = catchThrowableOfType(EtcdException.class, () -> cache.get("key"));

      proxy().heal();

      await().until(() -> !states.isEmpty() && !changes.isEmpty());
      assertThat(early.code()).isEqualTo(Code.UNAVAILABLE);
      assertThat(early).hasMessageContaining("not loaded yet");
      assertThat(states).containsExactly(CacheState.ACTIVE);
      assertThat(cache.get("key")).contains("value");
      assertThat(cache.untyped().lastFailure()).isEmpty();
    }
  }

  @Test
  void waitsForAPermissionWithOneWarning() {
    root.kv().put("b/key", "value");
    RequestCounter reads = RequestCounter.ofMessages(message -> message.toString().contains("b/"));
    try (Etcd alice =
        guarded
            .client()
            .user(Guarded.ALICE, Guarded.ALICE_PASSWORD)
            .grpc(GrpcTuning.builder().interceptor(reads).build())
            .build()) {
      TypedCache<String> cache = open(alice, "b/");
      await().until(() -> reads.count() >= 5);
      assertThat(cache.untyped().lastFailure().map(EtcdException::code))
          .contains(Code.PERMISSION_DENIED);

      root.auth().grantPermission("a", Permission.read(KeyRange.prefix("b/")));

      cache.awaitRevision(Revision.NONE);
      assertThat(cache.values()).containsExactly(entry("key", "value"));
      assertThat(log.text()).containsOnlyOnce("cannot read or watch its range, and keeps trying");
    }
  }

  @Test
  void keepsItsContentsWhileAccessIsDeniedAndThenReportsTheDifference() {
    root.kv().put("a/old", "value");
    try (Etcd alice = guarded.alice()) {
      TypedCache<String> cache = open(alice, "a/");
      await().until(() -> cache.untyped().state() == CacheState.ACTIVE);
      proxy().refuse();
      root.auth().revokePermission("a", KeyRange.prefix("a/"));
      root.kv().txn(Txn.of(Op.delete("a/old"), Op.put("a/new", "value")));
      proxy().heal();
      await().until(() -> cache.untyped().lastFailure().isPresent());
      assertThat(cache.untyped().state()).isEqualTo(CacheState.RELOADING);
      assertThat(cache.values()).containsOnlyKeys("old");

      root.auth().grantPermission("a", Permission.read(KeyRange.prefix("a/")));

      await().until(() -> changes.size() == 3);
      assertThat(changes)
          .map(change -> (change.isDelete() ? "-" : "") + change.key())
          .containsExactly("old", "new", "-old");
    }
  }

  @Test
  void endsWithItsConnectionWhileItIsLoading() {
    proxy().refuse();
    Etcd alice = guarded.alice();
    KeyCache cache = open(alice, "a/").untyped();
    CompletableFuture<CacheSnapshot> loaded = cache.whenAtLeast(Revision.NONE);

    alice.close();

    assertThatThrownBy(loaded::join).hasCauseInstanceOf(CacheEndedException.class);
    assertThat(cache.end()).contains(new CacheEnd.ConnectionClosed());
    assertThatThrownBy(() -> open(alice, "a/")).isInstanceOf(CacheEndedException.class);
  }

  @Test
  void endsIfTheRangeIsTooLarge() {
    root.kv().putAll(Map.of("a/1", "value", "a/2", "value"));

    KeyCache cache =
        root.kv().cache(KeyRange.prefix("a/"), options -> options.keepTrying().maxKeys(1));

    await().until(() -> log.text().contains("raise maxKeys"));
    assertThat(cache.state()).isEqualTo(CacheState.ENDED);
  }
}
