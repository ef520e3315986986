package dev.rondo.etcd.spring.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.companion.CompanionMember;
import dev.rondo.etcd.kv.cache.CacheState;
import dev.rondo.etcd.naming.ServiceAddress;
import dev.rondo.etcd.spring.SharedStore;
import dev.rondo.etcd.spring.Shop;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.TcpProxy;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cache.Cache;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;
import org.springframework.cloud.loadbalancer.core.CachingServiceInstanceListSupplier;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;

/** Tests what Spring Cloud's discovery client and load balancer find. */
@Slow
class LoadBalancerTest {
  private static final String STATIC =
      "spring.cloud.discovery.client.simple.instances.legacy[0].uri=http://legacy.test:80";

  @RegisterExtension static final SharedStore store = new SharedStore();

  @EnableAutoConfiguration
  static class Calling {}

  private static Shop shop(String... properties) {
    return Shop.start(Shop.on(store.endpoints(), properties).sources(Calling.class));
  }

  private static void put(String path, String host, Map<String, String> metadata) {
    store
        .kv()
        .put(
            Bytes.utf8("services/" + path),
            ServiceAddress.codec().encode(new ServiceAddress(host, 80, metadata)));
  }

  private static Set<String> chosen(Shop shop, String service) {
    LoadBalancerClient balancer = shop.context().getBean(LoadBalancerClient.class);
    return Stream.generate(() -> balancer.choose(service).getHost())
        .limit(10)
        .collect(Collectors.toSet());
  }

  @Test
  void theDiscoveryClientListsServicesAndSkipsBadEntries() {
    put("orders/a", "::1", Map.of("secure", "true"));
    put("orders/v2/b", "b.test", Map.of());
    store.kv().put("services/orders/bad", "no JSON");
    try (Shop shop = shop()) {
      DiscoveryClient discovery = shop.context().getBean(DiscoveryClient.class);
      LoadBalancerClient balancer = shop.context().getBean(LoadBalancerClient.class);

      assertThat(discovery.getServices()).containsExactly("orders", "orders/v2");
      assertThat(discovery.getInstances("unknown")).isEmpty();
      assertThat(discovery.getInstances("orders"))
          .map(each -> each.getInstanceId() + " " + each.getUri())
          .containsExactly("a https://[::1]:80");
      assertThat(balancer.reconstructURI(balancer.choose("orders"), URI.create("http://orders/17")))
          .hasToString("https://[::1]:80/17");
    }
  }

  @ParameterizedTest
  @CsvSource({"default, reactive", "default, blocking", "zone-preference, reactive"})
  void aDeregisteredInstanceIsNotChosenAndOtherDiscoverySourcesAreStillCached(
      String configuration, String disabled) {
    put("orders/a", "a.test", Map.of("zone", "near"));
    put("orders/b", "b.test", Map.of("zone", "near"));
    try (Shop shop =
        shop(
            STATIC,
            "spring.cloud.loadbalancer.zone=near",
            "spring.cloud.loadbalancer.configurations=" + configuration,
            "spring.cloud.discovery." + disabled + ".enabled=false")) {
      assertThat(chosen(shop, "orders")).containsOnly("a.test", "b.test");
      assertThat(chosen(shop, "legacy")).containsOnly("legacy.test");

      store.kv().delete("services/orders/a");

      await().until(() -> chosen(shop, "orders").equals(Set.of("b.test")));
      Cache cache =
          shop.context()
              .getBean(LoadBalancerCacheManager.class)
              .getCache(CachingServiceInstanceListSupplier.SERVICE_INSTANCE_CACHE_NAME);
      assertThat(cache.get("orders")).isNull();
      assertThat(cache.get("legacy")).isNotNull();
    }
  }

  @Test
  void anInterruptCancelsTheWaitForTheInitialInstanceList() {
    try (TcpProxy proxy = store.newProxy()) {
      proxy.blackhole();
      var application = Shop.on(List.of(proxy.authority()), "rondo.etcd.calls.timeout=20s");
      try (Shop shop = Shop.start(application.sources(Calling.class))) {
        DiscoveryClient discovery = shop.context().getBean(DiscoveryClient.class);

        Thread.currentThread().interrupt();
        Throwable thrown = catchThrowable(() -> discovery.getInstances("orders"));

        assertThat(Thread.interrupted()).isTrue();
        assertThat(thrown)
            .isInstanceOfSatisfying(
                EtcdException.class, e -> assertThat(e.code()).isEqualTo(Code.CANCELLED));
      }
    }
  }

  @Test
  void publishesAHeartbeatEventOnlyWhenTheSetOfServicesChanges() {
    put("orders/a", "a.test", Map.of());
    List<Object> heartbeats = new CopyOnWriteArrayList<>();
    ApplicationListener<ApplicationEvent> listener =
        event -> {
          if (event instanceof HeartbeatEvent heartbeat) {
            heartbeats.add(heartbeat.getValue());
          }
        };
    var application = Shop.on(store.endpoints()).sources(Calling.class).listeners(listener);
    try (Shop shop = Shop.start(application.lazyInitialization(true))) {
      await().until(() -> heartbeats.size() == 1);

      put("orders/b", "b.test", Map.of());
      await().until(() -> chosen(shop, "orders").size() == 2);
      put("billing/c", "c.test", Map.of());
      await().until(() -> heartbeats.size() >= 2);
      store.kv().delete("services/billing/c");
      await().until(() -> heartbeats.size() >= 3);
    }

    assertThat(heartbeats)
        .containsExactly(List.of("orders"), List.of("billing", "orders"), List.of("orders"));
  }

  @Test
  void duringAnOutageLookupsFailBeforeTheFirstLoadAndLaterUseTheLastList() {
    put("orders/a", "a.test", Map.of());
    CompanionMember etcd = store.cluster().member(0);
    etcd.kill();
    try (Shop shop = shop(STATIC, "rondo.etcd.calls.timeout=1s")) {
      DiscoveryClient discovery = shop.context().getBean(DiscoveryClient.class);
      assertThatThrownBy(() -> discovery.getInstances("orders"))
          .isInstanceOf(EtcdException.class)
          .hasMessageContaining("not loaded yet");
      assertThat(chosen(shop, "legacy")).containsOnly("legacy.test");

      etcd.restart();
      await()
          .ignoreException(EtcdException.class)
          .until(() -> discovery.getServices().contains("orders"));
      etcd.kill();

      await().until(() -> shop.etcd().kv().caches().get(0).state() == CacheState.DISCONNECTED);
      assertThat(chosen(shop, "orders")).containsOnly("a.test");
    } finally {
      store.cluster().repair();
    }
  }
}
