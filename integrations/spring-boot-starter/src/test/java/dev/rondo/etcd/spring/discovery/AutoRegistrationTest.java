package dev.rondo.etcd.spring.discovery;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.naming.EtcdNaming;
import dev.rondo.etcd.naming.ServiceAddress;
import dev.rondo.etcd.spring.SharedStore;
import dev.rondo.etcd.spring.Shop;
import dev.rondo.etcd.testing.Slow;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.NameResolverRegistry;
import io.grpc.Server;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyServerBuilder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.grpc.server.NettyGrpcServerFactory;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;

/** Tests when an application is registered, and as what. */
@Slow
@ExtendWith(OutputCaptureExtension.class)
class AutoRegistrationTest {
  private static final String PORT = "rondo.etcd.registry.port=8080";
  private static final String HOST = "rondo.etcd.registry.host=shop.test";

  @RegisterExtension static final SharedStore store = new SharedStore();

  @ImportAutoConfiguration(EtcdDiscoveryAutoConfiguration.class)
  static class Registering {}

  private static SpringApplicationBuilder shop(String... properties) {
    return Shop.on(
            store.endpoints(),
            "rondo.etcd.registry.drain-time=0s",
            "logging.level.dev.rondo.etcd.spring.discovery=info")
        .sources(Registering.class)
        .properties(properties);
  }

  private static List<KeyValue> entries() {
    return store.kv().get(KeyRange.prefix("services/")).kvs();
  }

  private static KeyValue awaitEntry() {
    return await().until(() -> entries(), found -> found.size() == 1).get(0);
  }

  @Test
  void registersAfterApplicationRunnersAndDoesNotLoadOtherInstances() {
    ApplicationRunner warmUp =
        arguments -> await().during(ofMillis(500)).until(() -> entries().isEmpty());
    var application =
        shop(HOST, PORT, "rondo.etcd.registry.metadata.zone=a\"b")
            .initializers(context -> context.getBeanFactory().registerSingleton("warmUp", warmUp));

    try (Shop shop = Shop.start(application)) {
      KeyValue entry = awaitEntry();

      assertThat(entry.key().utf8()).isEqualTo("services/shop/shop.test:8080");
      assertThat(entry.value(ServiceAddress.codec()))
          .isEqualTo(new ServiceAddress("shop.test", 8080, Map.of("zone", "a\"b")));
      assertThat(shop.etcd().kv().caches()).isEmpty();
    }
    assertThat(entries()).isEmpty();
  }

  @Test
  void usesTheSameDefaultTtlGraceAndDrainTimeAsTheClient() {
    try (Shop shop = Shop.start(Shop.on(store.endpoints()).sources(Registering.class))) {
      assertThat(shop.context().getBean(EtcdNaming.class))
          .usingRecursiveComparison()
          .comparingOnlyFields("drainTime", "registry.ttl", "registry.grace")
          .isEqualTo(EtcdNaming.over(shop.etcd(), "services/"));
    }
  }

  @Test
  void followsReadinessAndTheLifecycleAlsoWithLazyBeans() {
    try (Shop shop = Shop.start(shop(HOST, PORT).lazyInitialization(true))) {
      awaitEntry();

      AvailabilityChangeEvent.publish(shop.context(), this, ReadinessState.REFUSING_TRAFFIC);
      await().until(() -> entries().isEmpty());
      AvailabilityChangeEvent.publish(shop.context(), ReadinessState.ACCEPTING_TRAFFIC);
      awaitEntry();

      shop.context().stop();
      assertThat(entries()).isEmpty();
      shop.context().start();
      awaitEntry();
    }
  }

  @Test
  void registersWhenEtcdComesUpAndAgainWhenItsLeaseIsLost() {
    store.cluster().member(0).kill();
    try (Shop shop = Shop.start(shop(HOST, PORT))) {
      store.cluster().member(0).restart();
      KeyValue first = awaitEntry();

      shop.etcd().leases().revoke(first.lease());

      assertThat(awaitEntry().createRevision()).isGreaterThan(first.createRevision());
    }
  }

  @Test
  void aChildContextCausesNoDeregistrationAndNoDrainDelay(CapturedOutput output) {
    try (Shop shop = Shop.start(shop(HOST, PORT))) {
      KeyValue entry = awaitEntry();

      try (var child = new GenericApplicationContext(shop.context())) {
        child.refresh();
        AvailabilityChangeEvent.publish(child, ReadinessState.REFUSING_TRAFFIC);
      }

      await().during(ofMillis(300)).until(() -> entries().equals(List.of(entry)));
    }
    assertThat(output).containsOnlyOnce("serving for another");
  }

  static class ServerBean {
    @Bean(initMethod = "start", destroyMethod = "shutdownNow")
    static Server server() {
      return NettyServerBuilder.forAddress(
              new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
          .build();
    }
  }

  static class SpringGrpc {
    @Bean
    GrpcServerLifecycle server(ApplicationEventPublisher events) {
      var factory = new NettyGrpcServerFactory("127.0.0.1:0", List.of(), null, null, null);
      return new GrpcServerLifecycle(factory, Duration.ZERO, events);
    }
  }

  static class ChannelBean {
    @Bean(destroyMethod = "shutdownNow")
    ManagedChannel channel() {
      return ManagedChannelBuilder.forTarget("etcd:///shop").usePlaintext().build();
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {ServerBean.class, SpringGrpc.class})
  void aGrpcOnlyServerIsRegisteredAndDeregistersBeforeItsPortCloses(
      Class<?> server, CapturedOutput output) throws Exception {
    Shop shop =
        Shop.start(shop("rondo.etcd.registry.drain-time=1m").sources(server, ChannelBean.class));
    ServiceAddress address = awaitEntry().value(ServiceAddress.codec());
    ManagedChannel channel = shop.context().getBean(ManagedChannel.class);
    await().until(() -> channel.getState(true) == ConnectivityState.READY);

    Thread closing = new Thread(shop::close);
    closing.start();
    await().until(() -> output.toString().contains("serving for another 1 min"));

    assertThat(entries()).isEmpty();
    new Socket(address.host(), address.port()).close();
    closing.interrupt();
    closing.join();
    assertThat(NameResolverRegistry.getDefaultRegistry().getProviderForScheme("etcd")).isNull();
  }

  @ParameterizedTest
  @CsvSource({"'', UNIMPLEMENTED", "false, DEADLINE_EXCEEDED"})
  void aPropertyLetsChannelsKeepTheirServiceConfig(String isRoundRobin, String code) {
    Map<String, ?> noTime =
        Map.of("methodConfig", List.of(Map.of("name", List.of(Map.of()), "timeout", "0s")));
    Shop shop =
        Shop.start(
            shop("rondo.etcd.registry.grpc-round-robin=" + isRoundRobin).sources(ServerBean.class));
    ManagedChannel channel =
        ManagedChannelBuilder.forTarget("etcd:///shop")
            .usePlaintext()
            .defaultServiceConfig(noTime)
            .build();
    try (shop) {
      await().until(() -> channel.getState(true) == ConnectivityState.READY);

      assertThatThrownBy(
              () ->
                  HealthGrpc.newBlockingStub(channel)
                      .check(HealthCheckRequest.getDefaultInstance()))
          .hasMessageStartingWith(code);
    } finally {
      channel.shutdownNow();
    }
  }

  @ParameterizedTest
  @CsvSource({"server.ssl.bundle=web, true", "server.ssl.enabled=false,", "server.port=0,"})
  void aWebServerWithTlsIsMarkedAsSecure(String property, String secure) {
    Shop shop = Shop.start(shop("local.server.port=8443", "server.address=127.0.0.2", property));
    try (shop) {
      ServiceAddress address = awaitEntry().value(ServiceAddress.codec());

      assertThat(address).hasToString("127.0.0.2:8443");
      assertThat(address.metadata().get("secure")).isEqualTo(secure);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "rondo.etcd.registry.enabled=false",
        "spring.cloud.discovery.enabled=false",
        "spring.cloud.service-registry.auto-registration.enabled=false",
        "rondo.etcd.registry.port="
      })
  void canBeTurnedOff(String property, CapturedOutput output) {
    Shop.start(shop(HOST, PORT, property)).close();

    assertThat(output).doesNotContain("the registration of", "serving for another");
  }

  @Test
  void disablingTheStarterDisablesRegistrationEvenWithACustomClientBean() {
    new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(EtcdDiscoveryAutoConfiguration.class))
        .withBean(Etcd.class, () -> Etcd.builder().endpoints(store.endpoints()).build())
        .run(context -> assertThat(context).hasSingleBean(EtcdNaming.class))
        .withPropertyValues("rondo.etcd.enabled=false")
        .run(context -> assertThat(context).doesNotHaveBean(EtcdNaming.class));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "enabled",
        "root service instance-id host",
        "port ttl grace grpc-scheme grpc-round-robin",
        "metadata.zone"
      })
  void treatsAnEmptySettingAsUnset(String names) {
    var application = shop("local.server.port=8080", "server.address=127.0.0.2");
    Stream.of(names.split(" "))
        .forEach(name -> application.properties("rondo.etcd.registry." + name + "="));

    Shop shop = Shop.start(application);
    try (shop) {
      KeyValue entry = awaitEntry();

      assertThat(entry.key().utf8()).isEqualTo("services/shop/127.0.0.2:8080");
      assertThat(entry.value(ServiceAddress.codec()))
          .isEqualTo(new ServiceAddress("127.0.0.2", 8080));
      assertThat(NameResolverRegistry.getDefaultRegistry().getProviderForScheme("etcd"))
          .isNotNull();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "ttl=10ms, ttl must be at least 1 s",
    "drain-time=-1s, must not be negative",
    "instance-id=a/b, without slashes",
    "host=http://shop, without a scheme",
    "host=0.0.0.0, that callers can reach",
    "port=0, port must be from 1",
    "grpc-scheme=A, in lower case"
  })
  void anInvalidPropertyFailsStartup(String property, String message) {
    assertThat(Shop.failureOf(shop(HOST, PORT, "rondo.etcd.registry." + property)))
        .contains("rondo.etcd.registry", message);
  }
}
