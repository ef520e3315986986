package dev.rondo.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.companion.activity.CallRecording;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.dns.DnsRecords;
import dev.rondo.etcd.testing.dns.DnsServer;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.Bean;
import org.springframework.core.io.DefaultResourceLoader;

@Slow
class ClientBeanTest {
  @RegisterExtension static final SharedStore store = new SharedStore();

  @Test
  void thePropertiesReachTheClient() {
    var application =
        Shop.on(
            store.endpoints(),
            "rondo.etcd.calls.exactly-once=true",
            "rondo.etcd.slot-prefix=slots/",
            "rondo.etcd.max-response-size=1KB",
            "rondo.etcd.user-agent=shop/1");

    try (Shop shop = Shop.start(application)) {
      shop.etcd().kv().put("large", "x".repeat(2000));

      assertThat(store.kv().get(KeyRange.prefix("slots/")).kvs()).isNotEmpty();
      assertThatThrownBy(() -> shop.etcd().kv().get("large"))
          .isInstanceOfSatisfying(
              EtcdException.class, e -> assertThat(e.code()).isEqualTo(Code.RESPONSE_TOO_LARGE));
      assertCallsAs("shop/1", shop);
    }
  }

  @Test
  void exactlyOnceIsOnBehindAProxyUnlessItIsSetToFalse() {
    try (Shop unset = Shop.start(Shop.on(store.endpoints()));
        Shop off = Shop.start(Shop.on(store.endpoints(), "rondo.etcd.calls.exactly-once=false"))) {
      assertThat(unset.etcd().kv().settings().needsSlotBehindProxy()).isTrue();
      assertThat(off.etcd().kv().settings().needsSlotBehindProxy()).isFalse();
    }
  }

  @Test
  void treatsPlaceholdersThatResolveToEmptyAsUnset() {
    String[] empty =
        Stream.of("username", "password", "token", "ssl.bundle", "http-proxy", "calls.batching")
            .map(name -> "rondo.etcd." + name + "=${NOT_DEFINED:}")
            .toArray(String[]::new);
    store.put("shop/limits.max", 5);

    try (Shop importing = Shop.start(store.shop(empty));
        Shop plain = Shop.start(Shop.on(store.endpoints(), empty))) {
      assertThat(importing.limits().max()).isEqualTo(5);
      assertThat(plain.etcd().kv().get("config/shop/limits.max")).isPresent();
    }
  }

  @Test
  void findsTheEndpointsInDns() {
    URI member = URI.create(store.endpoints().get(0));
    var records =
        new DnsRecords()
            .host("a.etcd.test", member.getHost())
            .service("_etcd-client-blue._tcp.etcd.test", 1, 1, member.getPort(), "a.etcd.test");
    store.put("shop/limits.max", 5);

    try (DnsServer dns = DnsServer.start(records);
        Shop shop =
            Shop.start(
                Shop.importing(
                    List.of(),
                    "rondo.etcd.discovery.domain=etcd.test",
                    "rondo.etcd.discovery.service-name=blue",
                    "rondo.etcd.discovery.plaintext=true",
                    "rondo.etcd.dns-servers=127.0.0.1:" + dns.address().getPort()))) {
      assertThat(shop.limits().max()).isEqualTo(5);
    }
  }

  @Test
  void beansCanSupplyTheEndpointsAndOverrideTheProperties() {
    try (Shop shop =
        Shop.start(
            Shop.on(List.of(), "rondo.etcd.user-agent=shop/1")
                .sources(Renaming.class, StoreDetails.class))) {
      assertCallsAs("renamed", shop);
    }
  }

  @Test
  void aCustomizerInSpringFactoriesAppliesToTheConfigImportClient(@TempDir Path folder)
      throws IOException {
    Files.writeString(
        Files.createDirectory(folder.resolve("META-INF")).resolve("spring.factories"),
        EtcdBuilderCustomizer.class.getName() + "=" + Renaming.class.getName());

    try (var loader =
            new URLClassLoader(new URL[] {folder.toUri().toURL()}, getClass().getClassLoader());
        Shop shop =
            Shop.start(
                store
                    .shop("rondo.etcd.user-agent=${random.uuid}")
                    .resourceLoader(new DefaultResourceLoader(loader)))) {
      assertCallsAs("renamed", shop);
    }
  }

  @Test
  void startupFailsIfClientSettingsArriveAfterTheConfigImport() {
    assertThat(Shop.failureOf(store.shop().sources(Renaming.class)))
        .contains("Renaming comes too late", "spring.factories");
    assertThat(
            Shop.failureOf(
                store
                    .shop()
                    .initializers(TestPropertyValues.of("rondo.etcd.token=secret")::applyTo)))
        .contains("rondo.etcd.token comes too late")
        .doesNotContain("secret");
    assertThat(Shop.failureOf(store.shop().sources(Renaming.class, OwnClient.class)))
        .contains("Renaming comes too late");
    try (TcpProxy other = store.newProxy()) {
      assertThat(
              Shop.failureOf(
                  Shop.importing(List.of(other.authority())).sources(StoreDetails.class)))
          .contains("StoreDetails comes too late");
      assertThat(
              Shop.failureOf(
                  Shop.importing(List.of("${url}"), "url=" + other.authority())
                      .initializers(
                          TestPropertyValues.of("url=" + store.endpoints().get(0))::applyTo)))
          .contains("rondo.etcd.endpoints comes too late");
    }
  }

  @Test
  void theApplicationMayDeclareItsOwnClient() {
    try (Shop shop = Shop.start(store.shop().sources(OwnClient.class))) {
      store.put("shop/limits.max", 5);

      shop.awaitMax(5);
      assertCallsAs("own", shop);
    }
  }

  private static void assertCallsAs(String agent, Shop shop) {
    try (CallRecording calls = store.cluster().recordCalls()) {
      shop.etcd().kv().get("orders/17");
      assertThat(calls.takeEnded()).anyMatch(call -> call.client().contains(agent));
    }
  }

  static class Renaming implements EtcdBuilderCustomizer {
    @Override
    public void customize(ConnectionBuilder<Etcd> builder) {
      builder.userAgent("renamed");
    }
  }

  static class StoreDetails implements EtcdConnectionDetails {
    @Override
    public List<String> endpoints() {
      return store.endpoints();
    }
  }

  static class OwnClient {
    @Bean
    Etcd own() {
      return Etcd.builder().endpoints(store.endpoints()).userAgent("own").build();
    }
  }
}
