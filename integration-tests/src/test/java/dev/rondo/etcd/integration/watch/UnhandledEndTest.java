package dev.rondo.etcd.integration.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.coordination.Session;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.integration.RecordedEvents;
import dev.rondo.etcd.kv.TypedKv;
import dev.rondo.etcd.kv.cache.CacheEndedException;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.kv.typed.TypedChange;
import dev.rondo.etcd.kv.typed.TypedListener;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.lease.LeaseLoss;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** What ends by itself is reported once, unless the application handles that. */
@Timeout(120)
@Isolated // reads the log
@ParameterizedClass
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#all")
class UnhandledEndTest {
  private static final Duration WAIT = Duration.ofSeconds(30);
  private static final KeyRange ORDERS = KeyRange.prefix("a/orders/");

  @RegisterExtension final CapturedLog log = new CapturedLog();
  private final List<ConnectionEvent.UnhandledEnd> ends = new CopyOnWriteArrayList<>();
  private final Guarded guarded;
  private final Etcd alice;
  private final Etcd root; // not through the proxy

  UnhandledEndTest(EtcdBackend backend) {
    guarded = Guarded.start(backend.cluster().proxied());
    alice = guarded.alice();
    root =
        Etcd.builder()
            .endpoints(guarded.cluster.member(0).directEndpoint())
            .user(Guarded.ROOT, Guarded.ROOT_PASSWORD)
            .build();
    alice
        .connection()
        .addListener(
            event -> {
              if (event instanceof ConnectionEvent.UnhandledEnd end) {
                ends.add(end);
              }
            });
  }

  @AfterEach
  void close() {
    alice.close();
    root.close();
    guarded.close();
  }

  /** Makes a change while the connection of Alice is broken. */
  private void whileCutOff(Runnable change) {
    TcpProxy proxy = guarded.cluster.member(0).proxy();
    proxy.refuse();
    change.run();
    proxy.heal();
  }

  private void compactOtherKeys() {
    IntStream.range(0, 3).forEach(i -> root.kv().put("other", "value"));
    root.kv().compact(root.kv().put("other", "value").header().revision());
  }

  private List<String> warnings(String about) {
    return log.text()
        .lines()
        .filter(line -> line.contains("WARN") && line.contains(about))
        .toList();
  }

  @Test
  void aWatchWithoutAnEndHandlerLogsItsRangeTheReasonAndAdvice() {
    RecordedEvents handled = new RecordedEvents();
    alice.kv().watch(KeyRange.prefix("a/handled/"), handled);
    alice.kv().namespace("a/").watch(KeyRange.prefix("orders/"), batch -> {});
    alice.kv().typed("a/typed/", Codec.utf8()).watch(change -> {});

    whileCutOff(this::compactOtherKeys);

    handled.awaitEnd();
    await().until(() -> ends.size() == 2);
    assertThat(ends).containsOnly(new ConnectionEvent.UnhandledEnd("watch", Code.COMPACTED));
    assertThat(warnings("a/orders/"))
        .singleElement()
        .asString()
        .contains("are compacted", "resyncWhenCompacted()");
    assertThat(warnings("a/typed/")).hasSize(1);
    assertThat(warnings("a/handled/")).isEmpty();
  }

  @Test
  void aTypedListenerWithAnEndHandlerGetsTheReasonAndNoWarningIsLogged() {
    CompletableFuture<EtcdException> ofWatch = new CompletableFuture<>();
    CompletableFuture<EtcdException> ofCache = new CompletableFuture<>();
    TypedKv<String> orders = alice.kv().typed("a/orders/", Codec.utf8());
    orders.watch(handling(ofWatch));
    orders.cache(cache -> cache.maxKeys(1)).onChange(handling(ofCache));

    whileCutOff(
        () -> {
          root.kv().putAll(Map.of("a/orders/1", "paid", "a/orders/2", "paid"));
          compactOtherKeys();
        });

    assertThat(ofWatch.join().code()).isEqualTo(Code.COMPACTED);
    assertThat(ofCache.join().code()).isEqualTo(Code.RESOURCE_EXHAUSTED);
    assertThat(warnings("has ended")).isEmpty();
  }

  private static TypedListener<String> handling(CompletableFuture<EtcdException> end) {
    return new TypedListener<>() {
      @Override
      public void onChange(TypedChange<String> change) {}

      @Override
      public void onEnd(EtcdException reason) {
        end.complete(reason);
      }
    };
  }

  @Test
  void aCacheWarnsOnceHoweverManyLambdasListen() {
    KeyCache cache = alice.kv().cache(ORDERS, options -> options.maxKeys(1));
    cache.onChange(batch -> {});
    cache.onChange(batch -> {});

    alice.kv().putAll(Map.of("a/orders/1", "paid", "a/orders/2", "paid"));

    await().until(() -> !ends.isEmpty());
    assertThat(ends)
        .containsExactly(new ConnectionEvent.UnhandledEnd("cache", Code.RESOURCE_EXHAUSTED));
    assertThat(warnings("a/orders/")).singleElement().asString().contains("raise maxKeys");
  }

  @Test
  void aGroupAndAnElectionObserverWarnWhenPermissionIsDenied() {
    alice.coordination().group("a/workers").onChange(members -> {});
    alice.coordination().election("a/scheduler").observe(leader -> {});

    whileCutOff(() -> root.auth().revokePermission("a", KeyRange.prefix("a/")));

    await().until(() -> ends.size() == 2);
    assertThat(ends)
        .containsExactlyInAnyOrder(
            new ConnectionEvent.UnhandledEnd("cache", Code.PERMISSION_DENIED),
            new ConnectionEvent.UnhandledEnd("watch", Code.PERMISSION_DENIED));
    assertThat(warnings("a/workers/")).hasSize(1);
    assertThat(warnings("a/scheduler/")).hasSize(1);
  }

  @Test
  void aWatchWarnsOnceIfItsLoginIsRejectedAndResumesLater() {
    RecordedEvents heard = new RecordedEvents();
    alice.kv().watch(ORDERS, heard);

    whileCutOff(() -> root.auth().changePassword(Guarded.ALICE, "another password"));

    await().until(() -> !warnings("credentials").isEmpty());
    root.auth().changePassword(Guarded.ALICE, Guarded.ALICE_PASSWORD);
    root.kv().put("a/orders/1", "paid");
    heard.awaitChanges(1);
    assertThat(warnings("credentials")).hasSize(1);
  }

  @Test
  void aKeptLeaseWarnsOfItsLossUnlessSomebodyListens() {
    KeptLease handled = alice.leases().keep(Duration.ofSeconds(3));
    CompletableFuture<LeaseLoss> loss = handled.whenLost();
    KeptLease unhandled = alice.leases().keep(Duration.ofSeconds(3));

    root.leases().revoke(handled.id());
    root.leases().revoke(unhandled.id());

    loss.join();
    await().until(() -> !ends.isEmpty());
    assertThat(ends)
        .containsExactly(new ConnectionEvent.UnhandledEnd("lease", Code.LEASE_NOT_FOUND));
    assertThat(warnings(unhandled.id() + " ")).singleElement().asString().contains("selfHealing");
    assertThat(warnings(handled.id() + " ")).isEmpty();
  }

  @Test
  void aLockWarnsOfItsLossUnlessSomebodyListens() {
    CompletableFuture<Boolean> loss = new CompletableFuture<>();
    alice.coordination().lock("a/handled").acquire(WAIT).onLoss(() -> loss.complete(true));
    alice.coordination().lock("a/unhandled").acquire(WAIT);

    root.kv().delete(KeyRange.prefix("a/"));

    loss.join();
    await().until(() -> !ends.isEmpty());
    assertThat(ends).containsExactly(new ConnectionEvent.UnhandledEnd("lock", Code.GUARD_FAILED));
    assertThat(warnings("a/unhandled"))
        .singleElement()
        .asString()
        .contains("key was deleted", "onLoss");
    assertThat(warnings("a/handled")).isEmpty();
  }

  @Test
  void aLockIsReportedWhenItsSessionIsLostButNotWhenThatIsClosed() {
    Session closed = alice.coordination().session(Duration.ofMinutes(1));
    Session revoked = alice.coordination().session(Duration.ofSeconds(10));
    alice.coordination().with(closed).lock("a/closed").acquire(WAIT);
    alice.coordination().with(revoked).lock("a/revoked").acquire(WAIT);

    closed.close();
    root.leases().revoke(revoked.lease());

    await().until(() -> !ends.isEmpty());
    assertThat(warnings("is lost")).singleElement().asString().contains("a/revoked");
  }

  @Test
  void closingTheClientWarnsOnlyAboutTheLockThatIsStillHeld() {
    RecordedEvents last = new RecordedEvents();
    alice.kv().watch(ORDERS, batch -> {});
    KeyCache cache = alice.kv().cache(ORDERS);
    alice.leases().keep(Duration.ofMinutes(1));
    alice.coordination().lock("a/lock").acquire(WAIT);
    alice.kv().watch(ORDERS, last);

    alice.close();

    last.awaitEnd();
    await().until(() -> cache.end().isPresent());
    assertThat(warnings("")).singleElement().asString().contains("still held the lock", "a/lock/");
  }

  @Test
  void aCacheThatCannotBeCreatedThrowsAndDoesNotLogAsWell() {
    alice.kv().putAll(Map.of("a/orders/1", "paid", "a/orders/2", "paid"));

    assertThatThrownBy(() -> alice.kv().cache(ORDERS, options -> options.maxKeys(1)))
        .isInstanceOf(CacheEndedException.class);

    assertThat(warnings("a/orders/")).isEmpty();
  }
}
