package dev.rondo.etcd.integration.coordination;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.cluster.auth.Permission;
import dev.rondo.etcd.coordination.ServiceRegistry;
import dev.rondo.etcd.coordination.registry.DirectoryStatus;
import dev.rondo.etcd.integration.Guarded;
import dev.rondo.etcd.testing.CapturedLog;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.GrpcProxy;
import dev.rondo.etcd.testing.run.Smoke;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the registry on real etcd, with narrow roles, behind a proxy and through a restore. */
@ParameterizedClass(name = "{0}")
@MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#processes")
@Timeout(120)
@Smoke
class ServiceRegistryTest {
  private static final Duration WAIT = ofSeconds(30);

  @RegisterExtension final CapturedLog log = new CapturedLog();

  @Parameter EtcdBackend backend;

  private static ServiceRegistry<String> registry(Etcd etcd) {
    return etcd.coordination().registry("services/", Codec.utf8());
  }

  @Test
  void registrationAndDirectoryReportAMissingPermissionAndRecoverOnceItIsGranted() {
    KeyRange orders = KeyRange.prefix("services/orders/");
    try (var guarded = Guarded.start(backend);
        var root = guarded.root();
        var alice = guarded.alice();
        var self = registry(alice).register("orders", "a", "up");
        var directory = registry(alice).directory("orders")) {
      await()
          .until(() -> isDenied(self.status().failure()) && isDenied(directory.status().failure()));

      root.auth().grantPermission("a", Permission.readWrite(KeyRange.key("services/orders/a")));
      self.awaitRegistered(WAIT);
      root.auth().grantPermission("a", Permission.read(orders));
      directory.awaitLoaded(WAIT);
      assertThat(log.text())
          .containsOnlyOnce(
              "registration has failed, and the client keeps retrying;"
                  + " the user needs the readwrite permission")
          .containsOnlyOnce(
              "the cache of " + orders + " cannot read or watch its range, and keeps trying");

      root.auth().revokePermission("a", orders);
      guarded.cluster.member(0).kill(); // etcd checks the permission only when a watch is created
      guarded.cluster.member(0).restart();
      await().until(() -> isDenied(directory.status().failure()));
      assertThat(directory.status().state()).isEqualTo(DirectoryStatus.State.STALE);
      assertThat(directory.instances("orders")).containsOnlyKeys("a");

      self.leave();
      root.kv().put("services/orders/b", "up");
      root.auth().grantPermission("a", Permission.read(orders));
      await().until(() -> directory.instances("orders").equals(Map.of("b", "up")));
    }
  }

  private static boolean isDenied(Optional<EtcdException> failure) {
    return failure.filter(known -> known.code() == Code.PERMISSION_DENIED).isPresent();
  }

  @Test
  void reportsAnOversizedValueAndWritesTheNextUpdateThroughAGrpcProxy() {
    try (var cluster = backend.cluster().start();
        var proxy = GrpcProxy.start(cluster);
        var etcd = Etcd.builder().endpoints(proxy.endpoint()).build();
        var self = registry(etcd).register("orders", "a", "x".repeat(1_600_000));
        var directory = registry(etcd).directory()) {
      directory.awaitLoaded(WAIT);
      await().until(() -> self.status().toString().contains("message larger than max"));

      self.update("up");
      await().until(() -> directory.instances("orders").equals(Map.of("a", "up")));
      self.leave();
      await().until(() -> directory.services().isEmpty());
    }
  }

  @Test
  void aDirectoryNoticesARestoreThatAProxyHidesFromItsWatch(@TempDir Path folder) {
    try (var cluster = backend.cluster().start();
        var proxy = GrpcProxy.start(cluster);
        var operator =
            Etcd.builder()
                .endpoints(cluster.endpoints())
                .calls(call -> call.idempotent(true))
                .build();
        var caller = Etcd.builder().endpoints(proxy.endpoint()).build();
        var directory = registry(caller).directory()) {
      Path backup = cluster.backUp(folder.resolve("backup"));
      directory.awaitLoaded(WAIT);
      IntStream.rangeClosed(1, 10).forEach(i -> operator.kv().put("services/orders/old", "" + i));
      await().until(() -> directory.instances("orders").containsValue("10"));

      cluster.restore(backup);
      operator.kv().put("services/orders/new", "up");

      await()
          .atMost(WAIT.multipliedBy(2))
          .until(
              () ->
                  directory
                      .instances("orders")
                      .equals(Map.of("new", "up"))); // the proxy backs off too
    }
  }

  @Test
  void afterARestoreAllInstancesHaveTheirLatestValues(@TempDir Path folder) {
    try (var cluster = backend.cluster().start();
        var etcd = Etcd.builder().endpoints(cluster.endpoints()).build();
        var older = registry(etcd).register("orders", "older", "starting");
        var directory = registry(etcd).directory()) {
      older.awaitRegistered(WAIT);
      directory.awaitLoaded(WAIT);
      Path backup = cluster.backUp(folder.resolve("backup"));
      older.update("up");
      registry(etcd).register("orders", "newer", "up");
      await()
          .until(() -> directory.instances("orders").equals(Map.of("older", "up", "newer", "up")));

      cluster.restore(backup);
      registry(etcd).register("orders", "latest", "up");

      await()
          .until(
              () ->
                  directory
                      .instances("orders")
                      .equals(Map.of("older", "up", "newer", "up", "latest", "up")));
      await()
          .untilAsserted(
              () ->
                  assertThat(etcd.kv().get(KeyRange.prefix("services/")).kvs())
                      .map(kv -> kv.value().utf8())
                      .containsExactly("up", "up", "up"));
    }
  }
}
