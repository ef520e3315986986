package dev.rondo.etcd.integration.login;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.kv.watch.Watch;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.testing.MissingPrerequisite;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.GrpcProxy;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.WatchOption;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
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

  @Test
  void aNewWatchStartsAndTheEarlierWatchContinues() {
    watch("a/1");
    awaitExpiry();

    watch("a/2");

    assertEachChangeArrivesOnce("a/1", "a/2");
  }

  /** The proxy caches its permission check, so it does not reject the old token for this key. */
  @Test
  void aKeyCanBeWatchedAgain() {
    watch("a/1");
    watch("a/2").close();
    awaitExpiry();

    watch("a/2");

    assertEachChangeArrivesOnce("a/1", "a/2");
  }

  /** The proxy of etcd 3.4 does not recover without a restart once etcd has rejected a watch. */
  @Test
  void anotherClientsWatchPreventsNewWatchesUntilItEnds() {
    MissingPrerequisite.assumeVersion(backend.version().isAtLeast(3, 5), "3.5 or newer");
    watch("a/1");
    try (Etcd other = aliceBehindProxy().build()) {
      other.kv().watch("a/other", batch -> {});
      awaitExpiry();
      var impatient = alice.kv().with(call -> call.timeout(Duration.ofSeconds(7)));

      await()
          .untilAsserted(
              () ->
                  assertThatThrownBy(() -> impatient.watch("a/2", batch -> {}))
                      .hasMessageContaining("restart the proxy"));
    }

    watch("a/2");

    assertEachChangeArrivesOnce("a/1", "a/2");
  }

  @Test
  void aBoundKeyDoesNotPreventANewWatch() {
    try (var lease = alice.leases().selfHealing(Duration.ofMinutes(10))) {
      lease.bind("a/bound", "here");
      assertIsRestored("a/bound");
      awaitExpiry();

      watch("a/1");

      assertEachChangeArrivesOnce("a/1");
      assertIsRestored("a/bound");
    }
  }

  @Test
  void anEarlierWatchDoesNotPreventTheWatchOfANewBoundKey() {
    watch("a/1");
    awaitExpiry();

    try (var lease = alice.leases().selfHealing(Duration.ofMinutes(10))) {
      lease.bind("a/bound", "here");

      assertIsRestored("a/bound");
      assertEachChangeArrivesOnce("a/1");
    }
  }

  private void assertIsRestored(String key) {
    root.kv().delete(key);
    await().until(() -> root.kv().get(key).isPresent());
  }

  @Test
  void aNewWatchOfTheBridgeStarts() {
    try (Client client =
        Client.builder()
            .endpoints(proxy.endpoint())
            .user(bytes(Guarded.ALICE))
            .password(bytes(Guarded.ALICE_PASSWORD))
            .build()) {
      watchWithBridge(client, "a/1");
      alice.kv().get("a/any"); // her token is younger than the bridge's
      awaitExpiry();

      watchWithBridge(client, "a/2");

      assertEachChangeArrivesOnce("a/1", "a/2");
    }
  }

  private void watchWithBridge(Client client, String key) {
    AtomicInteger responses = new AtomicInteger();
    client
        .getWatchClient()
        .watch(
            bytes(key),
            WatchOption.builder().withCreateNotify(true).build(),
            response -> {
              response.getEvents().forEach(event -> changed.add(key));
              responses.incrementAndGet();
            });
    await("the watch is created").until(() -> responses.get() > 0);
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }
}
