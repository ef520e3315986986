package dev.rondo.etcd.integration.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.coordination.registry.DirectoryStatus;
import dev.rondo.etcd.coordination.registry.ServiceDirectory;
import dev.rondo.etcd.kv.TypedKv;
import dev.rondo.etcd.kv.typed.TypedCache;
import dev.rondo.etcd.testing.CapturedLog;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests codecs that block the client's threads. The lambdas of a class do so until its static
 * initializer has ended.
 */
@Timeout(120)
class BlockedCodecTest {
  private static final Duration SHORT = Duration.ofMillis(200);
  private static final Order PAID = new Order("paid");
  private static final Order SENT = new Order("sent");

  @AutoClose private static final CompanionCluster CLUSTER = CompanionCluster.builder().start();
  @AutoClose private static final Etcd ETCD = Etcd.builder().endpoints(CLUSTER.endpoints()).build();

  @RegisterExtension final CapturedLog log = new CapturedLog();

  private final CompletableFuture<Order> schema = new CompletableFuture<>();
  private final Codec<Order> blocking =
      Codec.of(order -> Bytes.utf8(order.state()), bytes -> awaitSchema());

  private record Order(String state) {}

  private Order awaitSchema() {
    return schema.join();
  }

  @AfterEach
  void unblock() {
    schema.complete(PAID);
  }

  @Test
  void aCacheOpensInAStaticInitializerAndFollowsChangesAfterIt() {
    ETCD.kv().putAll(Map.of("open/1", "paid", "open/2", "sent"));

    class Opening {
      static final Codec<Order> CODEC =
          Codec.of(order -> Bytes.utf8(order.state()), bytes -> new Order(bytes.utf8()));
      static final TypedCache<Order> CACHE = ETCD.kv().typed("open/", CODEC).cache();
      static final Map<String, Order> FIRST = CACHE.values();
    }

    assertThat(Opening.FIRST).isEqualTo(Map.of("1", PAID, "2", SENT));
    ETCD.kv().put("open/1", "sent");
    await().until(() -> Opening.CACHE.get("1"), Optional.of(SENT)::equals);
  }

  @Test
  void aStaticInitializerReadsItsOwnWriteWhileOtherKeysChange() {
    var isWriting = new AtomicBoolean(true);
    ETCD.kv().put("busy/1", "paid");
    var writer =
        CompletableFuture.runAsync(
            () -> {
              while (isWriting.get()) {
                ETCD.kv().put("busy/1", "paid");
              }
            });

    class Writing {
      static final Codec<Order> CODEC =
          Codec.of(order -> Bytes.utf8(order.state()), bytes -> new Order(bytes.utf8()));
      static final TypedCache<Order> CACHE = ETCD.kv().typed("busy/", CODEC).cache();
      static final Map<String, Order> SEEN;

      static {
        CACHE.awaitRevision(ETCD.kv().put("busy/2", "sent").header().revision());
        SEEN = CACHE.values();
        ETCD.kv().put("busy/3", "sent");
      }
    }

    try {
      assertThat(Writing.SEEN).isEqualTo(Map.of("1", PAID, "2", SENT));
      await().until(() -> Writing.CACHE.get("3"), Optional.of(SENT)::equals);
    } finally {
      isWriting.set(false);
      writer.join();
    }
  }

  @Test
  void aDirectoryLoadsInAStaticInitializerAndSkipsBadValues() {
    ETCD.kv().putAll(Map.of("ports/shop/a", "80", "ports/shop/b", "x", "ports/shop/c", "81"));

    class Loading {
      static final Codec<Integer> CODEC =
          Codec.of(port -> Bytes.utf8(port.toString()), bytes -> Integer.valueOf(bytes.utf8()));
      static final Map<String, Integer> PORTS;

      static {
        try (var directory = ETCD.coordination().registry("ports/", CODEC).directory()) {
          directory.awaitLoaded(Duration.ofSeconds(30));
          PORTS = directory.instances("shop");
        }
      }
    }

    assertThat(Loading.PORTS).isEqualTo(Map.of("a", 80, "c", 81));
    assertThat(log.text()).containsOnlyOnce("the codec threw java.lang.NumberFormatException");
  }

  @Test
  void theOtherBlockingCallsWorkInAStaticInitializer() {
    class Calling {
      static final Codec<Order> CODEC =
          Codec.of(order -> Bytes.utf8(order.state()), bytes -> new Order(bytes.utf8()));
      static final List<Order> READ;

      static {
        TypedKv<Order> view = ETCD.kv().typed("calls/", CODEC);
        ETCD.kv().putAll(Map.of("calls/1", PAID), CODEC);
        view.watch(Revision.of(1), change -> {}).close();
        ETCD.coordination().election("calls").lead("me", leadership -> view.put("1", PAID));
        try (var self = ETCD.coordination().registry("own/", CODEC).register("a", "b", PAID)) {
          self.awaitRegistered(Duration.ofSeconds(30));
        }
        READ =
            List.of(
                view.get("1").orElseThrow(),
                view.list().get("1"),
                view.page(1).values().get("1"),
                view.putIfAbsent("1", SENT).existing().orElseThrow().value(),
                view.update("1", old -> old.orElseThrow()),
                ETCD.kv().transact(txn -> txn.get("calls/1").orElseThrow().value(CODEC)));
      }
    }

    assertThat(Calling.READ).containsOnly(PAID);
  }

  @Test
  void openingACacheFailsAndBlamesABlockedCodec() {
    ETCD.kv().put("blocked/1", "paid");

    assertNamesTheCodec(() -> impatient("blocked/").cache());
  }

  @Test
  void anOpenCacheWarnsOfABlockedCodecAndResumesWhenItReturns() {
    try (TypedCache<Order> cache = impatient("later/").cache(options -> options.keepTrying())) {
      Revision put = ETCD.kv().put("later/1", "paid").header().revision();

      assertNamesTheCodec(() -> cache.awaitRevision(put));
      await()
          .untilAsserted(
              () ->
                  assertThat(log.text())
                      .containsPattern("WARN .*the codec for .*later/.* within 200 ms")
                      .contains("BlockedCodecTest.awaitSchema"));
      unblock();
      await().ignoreExceptions().until(() -> cache.get("1"), Optional.of(PAID)::equals);
    }
  }

  @Test
  void loadingAServiceDirectoryFailsAndBlamesABlockedCodec() {
    ETCD.kv().put("services/shop/1", "paid");

    try (ServiceDirectory<Order> directory =
        ETCD.coordination().registry("services/", blocking).directory()) {
      assertNamesTheCodec(() -> directory.awaitLoaded(SHORT));
    }
  }

  @Test
  void aServiceDirectoryIsStaleWhileItsCodecIsBlocked() {
    var registry =
        ETCD.coordination().with(call -> call.timeout(SHORT)).registry("stale/", blocking);
    try (ServiceDirectory<Order> directory = registry.directory()) {
      var announced = new AtomicReference<DirectoryStatus.State>();
      directory.onStatusChange(status -> announced.set(status.state()));
      await().until(announced::get, DirectoryStatus.State.ACTIVE::equals);

      ETCD.kv().put("stale/shop/1", "paid");

      await().until(announced::get, DirectoryStatus.State.STALE::equals);
      assertThat(directory.status().state()).isEqualTo(DirectoryStatus.State.STALE);
      unblock();
      await().until(announced::get, DirectoryStatus.State.ACTIVE::equals);
      await().until(() -> directory.instances("shop"), Map.of("1", PAID)::equals);
    }
  }

  private TypedKv<Order> impatient(String prefix) {
    return ETCD.kv().with(call -> call.timeout(SHORT)).typed(prefix, blocking);
  }

  /** Repeats the call, because its short timeout may end before the codec is reached. */
  private static void assertNamesTheCodec(ThrowingCallable call) {
    await()
        .untilAsserted(
            () ->
                assertThatThrownBy(call)
                    .hasMessageContainingAll(
                        "within 200 ms",
                        "the codec has not returned",
                        "BlockedCodecTest.awaitSchema"));
  }
}
