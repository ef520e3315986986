package dev.rondo.etcd.integration.lease;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.cluster.auth.Permission;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.GrpcProxy;
import dev.rondo.etcd.testing.run.Lengths;
import dev.rondo.etcd.testing.run.Smoke;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests keys that are bound to a living lease, and that others change. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
@Timeout(120)
class BoundKeyTest {
  private static final Duration TTL = ofSeconds(60);

  @RegisterExtension final CapturedLog log = new CapturedLog();
  @Parameter EtcdBackend backend;

  private static Optional<String> value(Etcd etcd, String key) {
    return etcd.kv().get(key).map(found -> found.value().utf8());
  }

  /**
   * The first deletion may be found by the read that follows each new watch, but not the second.
   */
  private static void requireComeback(Etcd etcd, KeyRange keys, int count) {
    for (int deletions = 0; deletions < 2; deletions++) {
      etcd.kv().delete(keys);
      await()
          .atMost(TTL)
          .untilAsserted(() -> assertThat(etcd.kv().get(keys).count()).isEqualTo(count));
    }
  }

  @Test
  @Smoke
  void restoresDeletedKeysThroughTheGrpcProxy() {
    int count = Lengths.of(50, 5_000);
    try (var cluster = backend.cluster().start();
        var proxy = GrpcProxy.start(cluster);
        var etcd = Etcd.builder().endpoints(proxy.endpoint()).build();
        var lease = etcd.leases().selfHealing(TTL)) {
      IntStream.range(0, count).forEach(i -> lease.bind("workers/" + i, "here"));
      lease.bind("changed", "bound");
      etcd.kv().compareAndSet("changed", "bound", "with the same lease");
      requireComeback(etcd, KeyRange.prefix("workers/"), count);

      lease.unbind(Bytes.utf8("workers/7"));

      requireComeback(etcd, KeyRange.prefix("workers/"), count - 1);
      assertThat(value(etcd, "changed")).contains("with the same lease");
      assertThat(lease.restorations()).isZero();
    }
  }

  @Test
  void restoresOtherKeysDespiteAnUnreadableKeyAndARevokedToken() {
    try (var guarded = Guarded.start(backend);
        var root = guarded.root();
        var alice = guarded.alice();
        var lease = alice.leases().selfHealing(TTL)) {
      root.auth().grantPermission("a", Permission.write(KeyRange.key("unreadable")));
      lease.bind("unreadable", "here");
      lease.bind("a/1", "here");
      requireComeback(root, KeyRange.prefix("a/"), 1);
      await().until(() -> log.text().contains("may not read a key that is bound to a lease"));

      root.auth().changePassword(Guarded.ALICE, Guarded.ALICE_PASSWORD); // revokes her tokens
      lease.bind("a/2", "here");

      requireComeback(root, KeyRange.prefix("a/"), 2);
      assertThat(log.text()).containsOnlyOnce("may not read").doesNotContain("unreadable");
    }
  }

  @Test
  void needsPermissionOnlyForTheKeyItself() {
    try (var guarded = Guarded.start(backend);
        var root = guarded.root()) {
      root.auth().grantPermission("a", Permission.readWrite(KeyRange.key("worker")));
      try (var alice = guarded.alice();
          var lease = alice.leases().selfHealing(TTL)) {
        lease.bind("worker", "here");

        requireComeback(root, KeyRange.key("worker"), 1);
        assertThat(log.text()).doesNotContain("may not read");
      }
    }
  }

  @Test
  void restoresAKeyThroughTheGrpcProxyThatWasDeletedAndCompactedDuringADisconnect() {
    try (var cluster = backend.cluster().start();
        var direct = Etcd.builder().endpoints(cluster.endpoints()).build();
        var proxy = GrpcProxy.start(cluster);
        var link = TcpProxy.to("127.0.0.1", URI.create(proxy.endpoint()).getPort());
        var etcd = Etcd.builder().endpoints("http://" + link.authority()).build();
        var lease = etcd.leases().selfHealing(TTL)) {
      lease.bind("worker", "here");
      requireComeback(direct, KeyRange.key("worker"), 1);

      link.refuse();
      direct.kv().delete("worker");
      direct.kv().put("other", "1");
      direct.kv().compact(direct.kv().put("other", "2").header().revision());
      link.accept();

      await().until(() -> value(direct, "worker").isPresent());
      requireComeback(direct, KeyRange.key("worker"), 1);
    }
  }

  @Test
  void aKeyStaysBoundIfItsNextValueCannotBePut() {
    try (var cluster = backend.cluster().start();
        var etcd = Etcd.builder().endpoints(cluster.endpoints()).build();
        var lease = etcd.leases().selfHealing(TTL)) {
      lease.bind("worker", "idle");

      assertThatThrownBy(() -> lease.bind("worker", "x".repeat(1_600_000)))
          .hasMessageContaining("request is too large");

      assertThat(lease.keys()).hasSize(1);
      requireComeback(etcd, KeyRange.key("worker"), 1);
      assertThat(value(etcd, "worker")).contains("idle");
    }
  }
}
