package dev.rondo.etcd.spring.discovery;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.companion.CompanionCluster;
import dev.rondo.etcd.companion.Timings;
import dev.rondo.etcd.naming.ServiceAddress;
import dev.rondo.etcd.spring.autoconfigure.EtcdAutoConfiguration;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.TcpProxy;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;

/** Tests Spring Cloud's {@code ServiceRegistry}, its endpoint and the {@code Registration} bean. */
@Slow
class ServiceRegistryBeansTest {
  private static final String[] WEB = {
    "--spring.main.web-application-type=servlet",
    "--server.address=127.0.0.1",
    "--server.port=0",
    "--management.endpoints.web.exposure.include=health,serviceregistry",
    "--management.endpoint.health.show-details=always",
    "--spring.cloud.loadbalancer.enabled=false"
  };
  private static final String[] ADDRESS = {
    "--rondo.etcd.registry.host=shop.test", "--rondo.etcd.registry.port=8080"
  };

  @AutoClose
  private static final CompanionCluster cluster =
      CompanionCluster.builder().timings(Timings.FAST).start();

  @AutoClose private static final Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build();

  private final HttpClient http = HttpClient.newHttpClient();
  private final List<Object> announced = new CopyOnWriteArrayList<>();

  /** It must not move ours ahead of Spring Cloud's, which would declare a second endpoint. */
  @AutoConfiguration(after = EtcdDiscoveryAutoConfiguration.class)
  static class BuiltOnOurs {}

  @EnableAutoConfiguration
  @ImportAutoConfiguration(BuiltOnOurs.class)
  static class Web {
    /** What a bean sees before the server has started. */
    @Bean
    String early(Registration own) {
      return own.getServiceId() + " " + own.getHost() + " " + own.getPort();
    }
  }

  @ImportAutoConfiguration({EtcdAutoConfiguration.class, EtcdDiscoveryAutoConfiguration.class})
  static class Registering {}

  private SpringApplicationBuilder shop(Class<?>... sources) {
    ApplicationListener<ApplicationEvent> listener =
        event -> {
          if (event instanceof InstanceRegisteredEvent<?> registered) {
            announced.add(registered.getConfig());
          }
        };
    return new SpringApplicationBuilder(sources)
        .registerShutdownHook(false)
        .listeners(listener)
        .properties(
            "rondo.etcd.endpoints=" + cluster.endpoints().get(0),
            "rondo.etcd.registry.drain-time=0s");
  }

  private static Map<String, ServiceAddress> entries() {
    Map<String, ServiceAddress> entries = new HashMap<>();
    etcd.kv()
        .get(KeyRange.prefix("services/"))
        .kvs()
        .forEach(kv -> entries.put(kv.key().utf8(), kv.value(ServiceAddress.codec())));
    return entries;
  }

  @SuppressWarnings("unchecked")
  private static ServiceRegistry<Registration> registryOf(ApplicationContext shop) {
    return shop.getBean(ServiceRegistry.class);
  }

  private static void awaitStatus(ApplicationContext shop, Registration instance, String status) {
    await().until(() -> registryOf(shop).<String>getStatus(instance), status::equals);
  }

  private String get(URI uri) throws IOException, InterruptedException {
    return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
        .body();
  }

  private int post(URI uri, String status) throws IOException, InterruptedException {
    var request =
        HttpRequest.newBuilder(uri)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString("{\"status\":\"" + status + "\"}"));
    return http.send(request.build(), HttpResponse.BodyHandlers.discarding()).statusCode();
  }

  @Test
  void neitherHealthProbeReadsOtherInstances() {
    try (var shop = shop(Web.class).run(WEB)) {
      shop.getBean("etcdDiscoveryClient", DiscoveryClient.class).probe();
      shop.getBean("etcdReactiveDiscoveryClient", ReactiveDiscoveryClient.class)
          .reactiveProbe()
          .block();

      assertThat(shop.getBean(Etcd.class).kv().caches()).isEmpty();
    }
  }

  @Test
  void theActuatorEndpointDeregistersAndReregistersTheApplication() throws Exception {
    var application =
        shop(Web.class)
            .properties(
                "management.server.address=127.0.0.1",
                "management.server.port=0",
                "rondo.etcd.registry.metadata.zone=near");
    try (var shop = application.run(WEB)) {
      int port = shop.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
      String management = shop.getEnvironment().getRequiredProperty("local.management.port");
      var address =
          new ServiceAddress(
              "127.0.0.1", port, Map.of("zone", "near", "management.port", management));
      URI endpoint = URI.create("http://127.0.0.1:" + management + "/actuator/serviceregistry");
      await().until(() -> get(endpoint), "UP"::equals);
      assertThat(entries()).isEqualTo(Map.of("services/shop/" + address, address));

      assertThat(post(endpoint, "OUT_OF_SERVICE")).isEqualTo(200);
      await().until(() -> get(endpoint), "OUT_OF_SERVICE"::equals);
      assertThat(entries()).isEmpty();

      assertThat(post(endpoint, "UP")).isEqualTo(200);
      await().until(() -> get(endpoint), "UP"::equals);
      assertThat(entries()).containsValue(address);
    }
  }

  @Test
  void theRegistrationBeanMatchesTheEtcdEntryAndHealthLoadsNoOtherInstances() throws Exception {
    try (var shop = shop(Web.class).run(WEB)) {
      Registration own = shop.getBean(Registration.class);
      await().until(() -> !announced.isEmpty());

      assertThat(shop.getBean("early")).isEqualTo("shop 127.0.0.1 0");
      assertThat(own.getMetadata()).isEmpty();
      assertThat(entries())
          .isEqualTo(
              Map.of(
                  "services/shop/" + own.getInstanceId(),
                  new ServiceAddress(own.getHost(), own.getPort())));
      URI health = own.getUri().resolve("/actuator/health/discoveryComposite");
      await().until(() -> get(health), body -> body.contains("UP") && !body.contains("UNKNOWN"));
      assertThat(shop.getBean(Etcd.class).kv().caches()).isEmpty();
    }
  }

  @Test
  void theApplicationIsListedOnlyWhileItIsBothReadyAndInService() {
    try (var shop = shop(Registering.class).lazyInitialization(true).run(ADDRESS)) {
      Registration own = shop.getBean(Registration.class);
      await().until(() -> !announced.isEmpty());

      registryOf(shop).deregister(own);
      awaitStatus(shop, own, "OUT_OF_SERVICE");
      AvailabilityChangeEvent.publish(shop, ReadinessState.REFUSING_TRAFFIC);
      AvailabilityChangeEvent.publish(shop, ReadinessState.ACCEPTING_TRAFFIC);
      assertThat(registryOf(shop).<String>getStatus(own)).isEqualTo("OUT_OF_SERVICE");

      AvailabilityChangeEvent.publish(shop, ReadinessState.REFUSING_TRAFFIC);
      registryOf(shop).register(own);
      assertThat(registryOf(shop).<String>getStatus(own)).isEqualTo("OUT_OF_SERVICE");

      AvailabilityChangeEvent.publish(shop, ReadinessState.ACCEPTING_TRAFFIC);
      awaitStatus(shop, own, "UP");
      assertThatThrownBy(() -> registryOf(shop).setStatus(own, "DOWN"))
          .hasMessage("status must be UP or OUT_OF_SERVICE");
      assertThat(entries()).containsOnlyKeys("services/shop/shop.test:8080");
      assertThat(announced).containsExactly(own);
    }
  }

  @Test
  void theStatusIsUnknownAndNoEventIsPublishedUntilEtcdIsReachable() {
    URI member = URI.create(cluster.endpoints().get(0));
    try (TcpProxy proxy = TcpProxy.to(member.getHost(), member.getPort())) {
      proxy.blackhole();
      try (var shop =
          shop(Registering.class)
              .properties("rondo.etcd.endpoints=" + proxy.authority())
              .run(ADDRESS)) {
        Registration own = shop.getBean(Registration.class);
        assertThat(registryOf(shop).<String>getStatus(own)).isEqualTo("UNKNOWN");
        assertThat(announced).isEmpty();

        proxy.heal();

        await().until(() -> announced.equals(List.of(own)));
      }
    }
  }

  static final class Manual extends DefaultServiceInstance implements Registration {
    Manual(@Nullable String id, int port) {
      super(id, "admin", "admin.test", port, true);
    }
  }

  @Test
  void otherInstancesCanBeRegisteredByHandUntilTheApplicationCloses() {
    try (var shop =
        shop(Registering.class)
            .run("--spring.cloud.service-registry.auto-registration.enabled=false")) {
      ServiceRegistry<Registration> registry = registryOf(shop);
      registry.register(new Manual("a", 1));
      registry.register(new Manual("a", 2));
      registry.register(new Manual(null, 3));
      var moved = new ServiceAddress("admin.test", 2, Map.of("secure", "true"));
      await().until(() -> entries(), all -> all.size() == 2 && all.containsValue(moved));

      registry.setStatus(new Manual("a", 2), "out_of_service");
      awaitStatus(shop, new Manual("a", 2), "OUT_OF_SERVICE");
      assertThat(entries()).containsOnlyKeys("services/admin/admin.test:3");

      registry.deregister(new Manual(null, 3));
      registry.register(new Manual(null, 3));
      awaitStatus(shop, new Manual(null, 3), "UP");
      assertThat(shop.getBeansOfType(Registration.class)).isEmpty();
    }
    assertThat(entries()).isEmpty();
  }

  static class GrpcServer {
    @Bean(initMethod = "start", destroyMethod = "shutdownNow")
    Server server(Registration own) {
      assertThat(own.getPort()).isZero();
      return NettyServerBuilder.forAddress(
              new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
          .build();
    }
  }

  @Test
  void aGrpcServerMayDependOnTheRegistrationBeanWhichLaterReportsItsPort() {
    try (var shop =
        shop(Registering.class, GrpcServer.class).run("--rondo.etcd.registry.host=shop.test")) {
      assertThat(shop.getBean(Registration.class).getUri())
          .hasToString("http://shop.test:" + shop.getBean(Server.class).getPort());
    }
  }

  static class InstanceBean {
    @Bean
    ServiceInstance legacy() {
      return new DefaultServiceInstance("a", "legacy", "legacy.test", 80, false);
    }
  }

  @Test
  void theApplicationsOwnServiceInstanceBeanTakesPrecedenceForInjection() {
    try (var shop = shop(Registering.class, InstanceBean.class).run(ADDRESS)) {
      assertThat(shop.getBean(ServiceInstance.class).getServiceId()).isEqualTo("legacy");
      assertThat(shop.getBean(Registration.class).getServiceId()).isEqualTo("shop");
    }
  }

  @ImportAutoConfiguration({
    EtcdAutoConfiguration.class,
    EtcdDiscoveryAutoConfiguration.class,
    OtherStarter.class
  })
  static class WithOtherStarter {}

  /** By its name it comes after our auto-configuration, as Spring Cloud's starters do. */
  @AutoConfiguration
  static class OtherStarter {
    @Bean
    Registration otherRegistration() {
      return new Manual("other", 1);
    }
  }

  @Test
  void registersWithoutPublishingBeansOrEventsIfAnotherRegistryStarterIsPresent() {
    try (var shop = shop(WithOtherStarter.class).run(ADDRESS)) {
      await().until(() -> entries().size() == 1);

      assertThat(shop.getBeansOfType(Registration.class)).containsOnlyKeys("otherRegistration");
      assertThat(shop.getBeansOfType(ServiceRegistry.class)).isEmpty();
      await().during(ofMillis(300)).until(announced::isEmpty);
    }
  }
}
