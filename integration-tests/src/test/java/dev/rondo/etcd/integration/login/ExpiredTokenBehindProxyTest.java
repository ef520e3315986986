package dev.rondo.etcd.integration.login;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.GrpcProxy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests new watches through {@code etcd grpc-proxy}, whose stream to etcd keeps the JWT of its
 * first watch.
 */
@Timeout(120)
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
class ExpiredTokenBehindProxyTest {
  private static final Duration TOKEN_TTL = Duration.ofSeconds(4);

  private final Guarded.Logins logins = new Guarded.Logins();
  private final List<String> changed = new CopyOnWriteArrayList<>();
  @Parameter EtcdBackend backend;
  private EtcdCluster cluster;
  private GrpcProxy proxy;
  private Etcd root;
  private Etcd alice;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    cluster = Guarded.unguarded(backend.cluster().flag(JwtKey.in(folder).flag(TOKEN_TTL)));
    proxy = GrpcProxy.start(cluster);
    root = Guarded.guard(cluster).root();
    alice = aliceBehindProxy().grpc(logins.tuning()).build();
  }

  private ConnectionBuilder<Etcd> aliceBehindProxy() {
    return Etcd.builder()
        .endpoints(proxy.endpoint())
        .user(Guarded.ALICE, Guarded.ALICE_PASSWORD)
        .calls(call -> call.timeout(PATIENCE));
  }

  @AfterEach
  void stop() {
    alice.close();
    root.close();
    proxy.close();
    cluster.close();
  }

  private Watch watch(String key) {
    return alice
        .kv()
        .watch(
            key,
            batch ->
                batch.events().stream()
                    .filter(WatchEvent.Change.class::isInstance)
                    .forEach(event -> changed.add(key)));
  }

  /** Waits until Alice's current token has expired, and her client has noticed. */
  private void awaitExpiry() {
    int before = logins.count();
    await("a new login")
        .until(
            () -> {
              alice.kv().get("a/any");
              return logins.count() > before;
            });
  }

  private void assertEachChangeArrivesOnce(String... keys) {
    List.of(keys).forEach(key -> root.kv().put(key, "changed"));
    await().untilAsserted(() -> assertThat(changed).containsExactlyInAnyOrder(keys));
  }

  /** Only ending the earlier watch could help, and only if no other client has a watch. */
  @Test
  void aNewWatchFailsWithAdviceAndTheEarlierWatchContinues() {
    watch("a/1");
    awaitExpiry();
    var impatient = alice.kv().with(call -> call.timeout(Duration.ofSeconds(7)));

    await()
        .untilAsserted(
            () ->
                assertThatThrownBy(() -> impatient.watch("a/2", batch -> {}))
                    .hasMessageContaining("restart the proxy"));

    if (backend
        .version()
        .isAtLeast(3, 5)) { // 3.4's proxy silences the earlier watch of etcdctl too
      assertEachChangeArrivesOnce("a/1");
    }
  }

  @Test
  void aLockChangesHandsAlthoughItsWatchesCannotStart() {
    watch("a/1");
    awaitExpiry();
    HeldLock held = root.coordination().lock("a/lock").acquire(PATIENCE);
    CompletableFuture<HeldLock> waiting =
        alice.coordination().withTtl(Duration.ofMinutes(10)).lock("a/lock").acquireAsync(PATIENCE);
    await().until(() -> root.kv().get(KeyRange.prefix("a/lock/")).count() == 2);

    held.close();

    waiting.join().close();
  }
}
