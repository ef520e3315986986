package dev.rondo.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.coordination.FencedLock;
import dev.rondo.etcd.spring.autoconfigure.EtcdAutoConfiguration;
import dev.rondo.etcd.spring.autoconfigure.EtcdHealthAutoConfiguration;
import dev.rondo.etcd.spring.autoconfigure.EtcdLockAutoConfiguration;
import dev.rondo.etcd.spring.autoconfigure.EtcdMicrometerAutoConfiguration;
import dev.rondo.etcd.spring.integration.EtcdLockRegistry;
import dev.rondo.etcd.testing.Slow;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

/** Tests the properties that turn the starter, or its locks, on and off. */
@Slow
class SwitchesTest {
  @RegisterExtension static final SharedStore store = new SharedStore();

  private final ApplicationContextRunner withoutEndpoints =
      new ApplicationContextRunner()
          .withConfiguration(
              AutoConfigurations.of(
                  EtcdAutoConfiguration.class,
                  EtcdHealthAutoConfiguration.class,
                  EtcdMicrometerAutoConfiguration.class,
                  EtcdLockAutoConfiguration.class));
  private final ApplicationContextRunner application =
      withoutEndpoints.withPropertyValues("rondo.etcd.endpoints=" + store.endpoints().get(0));

  @ParameterizedTest
  @ValueSource(strings = {"false", "off", "${NOT_DEFINED:false}"})
  void aStarterThatIsOffHasNoBeansAndReadsNoOtherProperty(String value) {
    withoutEndpoints
        .withPropertyValues("rondo.etcd.enabled=" + value, "rondo.etcd.max-txn-ops=many")
        .run(context -> assertThat(beansOfTheStarter(context)).isEmpty());
  }

  @Test
  void aStarterThatIsOffImportsNothingButStillHasLiveRecords() {
    var application =
        new SpringApplicationBuilder(WithAllFeatures.class)
            .properties(Shop.IMPORT, "rondo.etcd.enabled=false", "limits.max=5");

    try (var context = application.run()) {
      assertThat(context.getBeanNamesForType(Etcd.class)).isEmpty();
      assertThat(context.getBean(WithAllFeatures.class).limits.get().max()).isEqualTo(5);
    }
  }

  @EnableAutoConfiguration
  static class WithAllFeatures {
    @Autowired Live<ShopLimits> limits;
  }

  @Test
  void aStarterThatIsOffLeavesTheClientOfTheApplicationAlone() {
    withoutEndpoints
        .withPropertyValues("rondo.etcd.enabled=false")
        .withBean("own", Etcd.class, () -> Etcd.builder().endpoints(store.endpoints()).build())
        .run(context -> assertThat(beansOfTheStarter(context)).isEmpty());
  }

  @ParameterizedTest
  @ValueSource(strings = {"enabled=true", "enabled=", "locks.enabled=", "locks.ttl="})
  void featuresAreEnabledIfTheirPropertyIsTrueOrEmpty(String property) {
    application
        .withPropertyValues("rondo.etcd." + property)
        .run(
            context ->
                assertThat(beansOfTheStarter(context))
                    .contains("etcd", "etcdHealthIndicator", "etcdMetrics", "etcdLockRegistry"));
  }

  @Test
  void aNonBooleanEnabledPropertyFailsStartup() {
    application
        .withPropertyValues("rondo.etcd.enabled=never")
        .run(
            context ->
                assertThat(context).getFailure().hasStackTraceContaining("rondo.etcd.enabled"));
  }

  @Test
  void theLockRegistryCanBeDisabledSeparately() {
    application
        .withPropertyValues("rondo.etcd.locks.enabled=false")
        .run(
            context ->
                assertThat(context)
                    .hasSingleBean(Etcd.class)
                    .doesNotHaveBean(EtcdLockRegistry.class));
  }

  @ParameterizedTest
  @CsvSource({"locks.prefix=, stock/", "locks.ttl=, locks/stock/"})
  void anEmptyPrefixOfTheLocksMeansNoPrefix(String property, String keys) {
    application
        .withPropertyValues("rondo.etcd." + property)
        .run(
            context -> {
              FencedLock lock = context.getBean(EtcdLockRegistry.class).obtain("stock");
              lock.lock();
              try {
                assertThat(store.kv().get(KeyRange.prefix(keys)).kvs()).hasSize(1);
              } finally {
                lock.unlock();
              }
            });
  }

  private static List<String> beansOfTheStarter(ApplicationContext context) {
    return Stream.of(context.getBeanDefinitionNames())
        .filter(name -> name.contains("etcd"))
        .toList();
  }
}
