package dev.rondo.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.spring.config.ConfigStatus;
import dev.rondo.etcd.spring.config.EtcdImport;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.timing.Figure;
import dev.rondo.etcd.testing.timing.Measured;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@Slow
@ExtendWith(OutputCaptureExtension.class)
class ImportOutageTest {
  private static final String IMPATIENT = "rondo.etcd.calls.timeout=500ms";

  @RegisterExtension static final SharedStore store = new SharedStore();

  private final TcpProxy proxy = store.newProxy();

  @AfterEach
  void closeProxy() {
    proxy.close();
  }

  private SpringApplicationBuilder shop(String... properties) {
    return Shop.importing(List.of(proxy.authority()), properties);
  }

  @Test
  void aRequiredImportFailsStartupIfEtcdIsUnreachable(CapturedOutput log) {
    proxy.refuse();

    assertThat(Shop.failureOf(shop(IMPATIENT)))
        .contains("spring.config.import cannot read", "config/shop/", proxy.authority());
    assertThat(log).contains("APPLICATION FAILED TO START");
  }

  @Test
  void anOptionalImportDoesNotHideARequiredOne() {
    proxy.refuse();

    assertThat(Shop.failureOf(shop(IMPATIENT, "spring.config.import=etcd:,optional:etcd:")))
        .contains("spring.config.import cannot read");
  }

  @Test
  void anImportThatIsTurnedOffDoesNotNeedEtcd() {
    proxy.refuse();

    try (Shop shop = Shop.start(shop("rondo.etcd.config.enabled=false"))) {
      assertThat(shop.etcd().kv().watches()).isEmpty();
      assertThat(shop.limits().max()).isEqualTo(10);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anOptionalImportLoadsOnceEtcdBecomesReachable(boolean watch, CapturedOutput log) {
    store.put("shop/limits.max", 5);
    proxy.refuse();
    try (Shop shop =
        Shop.start(
            shop(
                IMPATIENT,
                "spring.config.import=optional:etcd:",
                "rondo.etcd.config.watch=" + watch))) {
      EtcdImport imported = EtcdImport.of(shop.context()).orElseThrow();
      assertThat(imported.status().state()).isEqualTo(ConfigStatus.State.UNREADABLE);
      assertThat(shop.limits().max()).isEqualTo(10);
      assertThat(log).contains("starts without these keys");

      proxy.accept();

      shop.awaitMax(5);
      await().until(() -> imported.status().state() == ConfigStatus.State.CURRENT);
    }
  }

  @Test
  void aFailedStartLeavesNoConnection() {
    Shop.failureOf(shop("limits.max=0")); // while beans are made
    Shop.failureOf(shop("spring.main.lazy-initialization=maybe")); // before there is a context
    store.put("shop/data", "[");
    Shop.failureOf(shop()); // in the import

    assertThat(proxy.accepted()).isGreaterThanOrEqualTo(3);
    await().until(() -> proxy.connections() == 0);
  }

  @Test
  void changesThatWereCompactedDuringAnOutageArrive() {
    try (Shop shop = Shop.start(shop())) {
      proxy.refuse();
      proxy.cut();
      store.put("shop/limits.max", 4);
      store.put("shop/limits.max", 5);
      store.kv().compact(Revision.of(store.put("other/key", 1)));

      proxy.accept();

      shop.awaitMax(5);
      store.put("shop/limits.max", 6);
      shop.awaitMax(6);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "liveness.heartbeat=1s, liveness.probe=1m, 1500",
    "liveness.heartbeat=250ms, liveness.probe=1m, 600"
  })
  @Measured
  void aChangeArrivesEvenIfTheWatchEndpointIsUnresponsive(
      String one, String other, int goalMillis) {
    try (TcpProxy second = store.newProxy()) {
      second.refuse(); // so that the watches are at the first one
      var endpoints = List.of(proxy.authority(), second.authority());
      try (Shop shop =
          Shop.start(Shop.importing(endpoints, "rondo.etcd." + one, "rondo.etcd." + other))) {
        second.accept();
        await()
            .until(
                () ->
                    shop.etcd().connection().endpoints().stream()
                        .allMatch(each -> each.state() == EndpointStatus.State.CONNECTED));

        proxy.blackhole();
        store.put("shop/limits.max", 5);

        new Figure("change, watches silent, " + one, Duration.ofMillis(goalMillis))
            .check(() -> shop.awaitMax(5));
      }
    }
  }

  @Test
  @Measured
  void shutdownDoesNotWaitForAnEtcdThatIsGone() {
    Shop shop = Shop.start(shop());
    proxy.blackhole();
    var inFlight = shop.etcd().kv().async().put("orders/17", "paid");

    new Figure("shutdown without etcd", Duration.ofSeconds(1)).check(shop::close);

    await().until(inFlight::isCompletedExceptionally);
    await()
        .untilAsserted(
            () ->
                assertThat(Thread.getAllStackTraces().keySet())
                    .map(Thread::getName)
                    .doesNotContain("rondo-config"));
  }

  @Test
  void followsAClusterThatWasRestoredFromABackup(@TempDir Path folder) {
    try (EtcdCluster real = EtcdBackend.processes().get(0).cluster().members(1).start();
        Shop shop = Shop.start(Shop.importing(real.endpoints()))) {
      real.etcdctl("put", "config/shop/limits.max", "5");
      Path backup = real.backUp(folder.resolve("backup"));
      real.etcdctl("put", "config/shop/limits.max", "6");
      shop.awaitMax(6);

      real.restore(backup);

      shop.awaitMax(5);
      real.etcdctl("put", "config/shop/limits.max", "7");
      shop.awaitMax(7);
    }
  }
}
