package dev.rondo.etcd.spring;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.spring.autoconfigure.EtcdAutoConfiguration;
import dev.rondo.etcd.spring.autoconfigure.EtcdHealthAutoConfiguration;
import dev.rondo.etcd.spring.autoconfigure.EtcdLiveAutoConfiguration;
import dev.rondo.etcd.spring.autoconfigure.EtcdLockAutoConfiguration;
import dev.rondo.etcd.spring.autoconfigure.EtcdMicrometerAutoConfiguration;
import dev.rondo.etcd.spring.autoconfigure.EtcdOwnClientAutoConfiguration;
import dev.rondo.etcd.spring.discovery.EtcdDiscoveryAutoConfiguration;
import dev.rondo.etcd.spring.integration.EtcdLockRegistry;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.TcpProxy;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Fallback;
import org.springframework.context.annotation.Primary;

/** Tests applications that declare clients of their own, with two clusters. */
@Slow
@ExtendWith(OutputCaptureExtension.class)
class SecondClientTest {
  private static final String ALL = "health, metrics, locks, registration and discovery";

  @RegisterExtension static final SharedStore first = new SharedStore();
  @RegisterExtension static final SharedStore second = new SharedStore();

  @Test
  void twoClientBeansWithoutAPrimaryCauseAWarningThatListsTheDisabledFeatures(CapturedOutput log) {
    try (var context =
        start(List.of(WholeApplication.class, First.class, Second.class), Shop.IMPORT)) {
      assertThat(context.getBeanDefinitionNames())
          .doesNotContain("etcdHealthIndicator", "etcdMetrics", "etcdLockRegistry");
      assertThat(warnings(log))
          .singleElement()
          .asString()
          .contains("[first, second]", ALL, "@Primary", "@Bean(defaultCandidate = false)");
    }
  }

  @Test
  void theWarningIsLoggedEvenIfStartupFailsOnAMissingBean(CapturedOutput log) {
    Shop.failureOf(application(List.of(First.class, Second.class, NeedsLocks.class)));

    assertThat(warnings(log)).hasSize(1);
  }

  @Test
  void theWarningOmitsFeaturesThatTheApplicationHasDisabled(CapturedOutput log) {
    List<Class<?>> beans = List.of(First.class, Second.class);

    start(beans, "rondo.etcd.enabled=false").close();
    start(
            beans,
            "management.health.etcd.enabled=false",
            "management.metrics.enable.etcd=false",
            "rondo.etcd.locks.enabled=false",
            "rondo.etcd.registry.enabled=false")
        .close();
    assertThat(warnings(log)).isEmpty();

    start(beans, "rondo.etcd.locks.enabled=false", "spring.cloud.discovery.enabled=false").close();
    assertThat(warnings(log)).singleElement().asString().contains(": health, metrics.");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void warnsIfTheClientBeanAndTheConfigImportUseDifferentClusters(
      boolean isLazy, CapturedOutput log) {
    first.put("shop/origin", "first");

    try (var context =
        application(List.of(Second.class), Shop.IMPORT).lazyInitialization(isLazy).run()) {
      assertThat(context.getEnvironment().getProperty("origin")).isEqualTo("first");
      assertRegisteredIn(second, first);
      assertThat(await().until(() -> warnings(log), found -> !found.isEmpty()))
          .singleElement()
          .asString()
          .contains("'second'", "spring.config.import", ALL, "@Primary", "defaultCandidate");
    }
  }

  @Test
  void warnsAboutDifferentClustersLaterIfOneIsDownAtStartup(CapturedOutput log) {
    second.cluster().member(0).kill();
    try (var context = start(List.of(Second.class), Shop.IMPORT)) {
      second.cluster().member(0).restart();

      await().until(() -> warnings(log).size() == 1);
      assertThat(context.isActive()).isTrue();
    }
  }

  @Test
  void warnsIfAClientBeanOverridesTheEndpointsProperty(CapturedOutput log) {
    try (var context = start(List.of(Second.class))) {
      assertThat(context.getBeanNamesForType(Etcd.class)).containsExactly("second");
      assertRegisteredIn(second, first);
      assertThat(warnings(log))
          .singleElement()
          .asString()
          .contains("'second'", "rondo.etcd.endpoints", ALL, "@Primary", "defaultCandidate");
    }
  }

  @Test
  void allFeaturesUseTheFirstClusterIfTheSecondBeanIsNotADefaultCandidate(CapturedOutput log) {
    second.kv().put("origin", "second");

    try (var context = start(List.of(SecondByName.class, NeedsSecond.class), Shop.IMPORT)) {
      assertAllIsOnWithoutAWarning(context, log);
      assertRegisteredIn(first, second);
      assertThat(context.getBean(NeedsSecond.class).etcd.kv().get("origin")).isPresent();
    }
  }

  @Test
  void aPrimaryBeanChoosesTheCluster(CapturedOutput log) {
    for (var beans :
        List.<List<Class<?>>>of(
            List.of(PrimarySecond.class),
            List.of(First.class, PrimarySecond.class),
            List.of(FallbackFirst.class, Second.class))) {
      try (var context = start(beans, Shop.IMPORT)) {
        assertAllIsOnWithoutAWarning(context, log);
        assertRegisteredIn(second, first);
      }
    }
  }

  @Test
  void aClientBeanForTheSameClusterCausesNoWarning(CapturedOutput log) {
    try (TcpProxy otherAddress = first.newProxy()) {
      for (String[] properties :
          List.of(
              new String[] {},
              new String[] {"rondo.etcd.endpoints="},
              new String[] {Shop.IMPORT},
              new String[] {Shop.IMPORT, "first=" + otherAddress.authority()})) {
        try (var context = start(List.of(First.class), properties)) {
          assertRegisteredIn(first, second);
          assertAllIsOnWithoutAWarning(context, log);
        }
      }
    }
  }

  private static ConfigurableApplicationContext start(List<Class<?>> beans, String... properties) {
    return application(beans, properties).run();
  }

  private static SpringApplicationBuilder application(List<Class<?>> beans, String... properties) {
    Class<?> main = beans.contains(WholeApplication.class) ? WholeApplication.class : Starter.class;
    return new SpringApplicationBuilder(main)
        .sources(beans.toArray(Class<?>[]::new))
        .registerShutdownHook(false)
        .properties(
            "first=" + first.endpoints().get(0),
            "rondo.etcd.endpoints=" + first.endpoints().get(0),
            "rondo.etcd.registry.host=shop.test",
            "rondo.etcd.registry.port=8080",
            "rondo.etcd.registry.drain-time=0s")
        .properties(properties);
  }

  private static void assertRegisteredIn(SharedStore one, SharedStore other) {
    KeyRange services = KeyRange.prefix("services/");
    await().until(() -> one.kv().get(services).kvs().size() == 1);
    assertThat(other.kv().get(services).kvs()).isEmpty();
  }

  private static void assertAllIsOnWithoutAWarning(
      ConfigurableApplicationContext context, CapturedOutput log) {
    assertThat(context.getBeanDefinitionNames())
        .contains("etcdHealthIndicator", "etcdMetrics", "etcdLockRegistry");
    await().during(ofMillis(300)).until(() -> warnings(log).isEmpty());
  }

  private static List<String> warnings(CapturedOutput log) {
    return log.getAll().lines().filter(line -> line.contains("WARN OwnClientCheck")).toList();
  }

  private static Etcd open(SharedStore store) {
    return Etcd.builder().endpoints(store.endpoints()).build();
  }

  @ImportAutoConfiguration({
    EtcdAutoConfiguration.class,
    EtcdLiveAutoConfiguration.class,
    EtcdOwnClientAutoConfiguration.class,
    EtcdHealthAutoConfiguration.class,
    EtcdMicrometerAutoConfiguration.class,
    EtcdLockAutoConfiguration.class,
    EtcdDiscoveryAutoConfiguration.class
  })
  static class Starter {}

  @EnableAutoConfiguration
  static class WholeApplication {}

  static class First {
    @Bean
    Etcd first(@Value("${first}") String endpoint) {
      return Etcd.builder().endpoints(endpoint).build();
    }
  }

  static class FallbackFirst {
    @Bean
    @Fallback
    Etcd first() {
      return open(first);
    }
  }

  static class Second {
    @Bean
    Etcd second() {
      return open(second);
    }
  }

  static class PrimarySecond {
    @Bean
    @Primary
    Etcd second() {
      return open(second);
    }
  }

  static class SecondByName {
    @Bean(defaultCandidate = false)
    Etcd second() {
      return open(second);
    }
  }

  record NeedsSecond(@Qualifier("second") Etcd etcd) {}

  record NeedsLocks(EtcdLockRegistry locks) {}
}
