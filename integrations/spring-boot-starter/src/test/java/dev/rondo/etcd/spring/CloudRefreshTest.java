package dev.rondo.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.spring.config.ConfigStatus;
import dev.rondo.etcd.spring.config.EtcdImport;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.timing.Measured;
import dev.rondo.etcd.testing.timing.Timed;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

@Slow
@ExtendWith(OutputCaptureExtension.class)
class CloudRefreshTest {
  @RegisterExtension static final SharedStore store = new SharedStore();

  @Test
  void oneRefreshForEachRevisionThatChangesAProperty() {
    try (Shop shop = Shop.start(store.shop().sources(Cloud.class))) {
      Cloud cloud = shop.context().getBean(Cloud.class);
      IntSupplier scoped = shop.context().getBean("scopedMax", IntSupplier.class);
      assertThat(scoped.getAsInt()).isEqualTo(10);

      store.putMinAndMax(5);
      cloud.awaitRefreshes(1);
      assertThat(scoped.getAsInt()).isEqualTo(5);
      assertThat(shop.context().getBean(LimitsBean.class).getMax()).isEqualTo(5);
      store.putMinAndMax(5);
      store.put("shop-admin/limits.max", 7);
      store.kv().delete("config/shop/limits.max");
      cloud.awaitRefreshes(2);

      assertThat(cloud.changes)
          .containsExactly(Set.of("limits.min", "limits.max"), Set.of("limits.max"));
      assertThat(scoped.getAsInt()).isEqualTo(10);
      assertThat(shop.context().getBean(LimitsBean.class).getMax()).isEqualTo(10);
    }
  }

  @Test
  void aScheduledTaskKeepsRunningAndSeesTheNewRecord() {
    try (Shop shop = Shop.start(store.shop().sources(Cloud.class, Job.class))) {
      for (int max : List.of(5, 6)) {
        store.put("shop/limits.max", max);

        await().until(() -> shop.context().getBean(Job.class).seen == max);
      }
    }
  }

  @Test
  @Measured
  void refreshesOpenNoConnectionAndMissNoChange() {
    try (TcpProxy proxy = store.newProxy()) {
      try (Shop shop =
          Shop.start(Shop.importing(List.of(proxy.authority())).sources(Cloud.class))) {
        for (int max = 2; max < 7; max++) {
          shop.etcd().kv().put("config/shop/limits.max", "" + max);
          shop.context().getBean(ContextRefresher.class).refresh();
          shop.awaitMax(max);
        }
        Timed.check(() -> assertThat(proxy.accepted()).isOne());

        proxy.blackhole();
        assertThat(shop.context().getBean(ContextRefresher.class).refresh()).isEmpty();
        assertThat(shop.property("limits.max")).isEqualTo("6");
        proxy.heal();
      }
      await().until(() -> proxy.connections() == 0);
    }
  }

  @Test
  void rejectsAValueThatCannotBeBoundToABeanWithoutLoggingTheValue(CapturedOutput log) {
    try (Shop shop = Shop.start(store.shop().sources(Cloud.class))) {
      store.put("shop/limits.step", "secret");
      await().untilAsserted(() -> assertThat(log).contains("last good", "config/shop/limits.step"));
      assertThat(shop.property("limits.step")).isNull();

      store.put("shop/limits.step", 2);

      await().until(() -> shop.context().getBean(LimitsBean.class).getStep() == 2);
      assertThat(log).doesNotContain("secret");
    }
  }

  @Test
  void rebindsAFactoryMethodBeanAndLogsBindingFailuresWithoutTheValue(CapturedOutput log) {
    store.put("shop/pool.step", 1); // or Spring Boot remembers that the bean has nothing to bind

    try (Shop shop = Shop.start(store.shop().sources(Cloud.class, Others.class))) {
      store.put("shop/pool.step", "secret");
      shop.context().getBean(Cloud.class).awaitRefreshes(1);
      store.put("shop/pool.step", 2);

      await().until(() -> shop.context().getBean(Pool.class).getStep() == 2);
      assertThat(log).contains("config/shop/pool.step").doesNotContain("secret");
    }
  }

  @Test
  void logsTheClassesAndStackTraceOfAListenersExceptionWithoutMessages(CapturedOutput log) {
    try (Shop shop = Shop.start(store.shop().sources(Cloud.class, FailingListener.class))) {
      store.put("shop/limits.max", 5);

      shop.context().getBean(Cloud.class).awaitRefreshes(1);
      assertThat(log)
          .contains("IllegalStateException", "FailingListener.changed(", "IOException")
          .contains("set the logger rondo.unredacted to TRACE")
          .doesNotContain("pool not resized", "no memory");
    }
  }

  @Test
  void logsAFailedConversionInAListenerWithoutTheValue(CapturedOutput log) {
    try (Shop shop = Shop.start(store.shop().sources(Cloud.class, FailingListener.class))) {
      store.put("shop/pool-size", "secret");

      shop.context().getBean(Cloud.class).awaitRefreshes(1);
      assertThat(log)
          .contains("ConversionFailedException", "FailingListener.changed(")
          .doesNotContain("secret");
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {ListenerThatCreatesABean.class, ListenerThatParsesAValue.class})
  void leavesOutTheMessageOfAListenersExceptionIfItQuotesAValue(
      Class<?> listener, CapturedOutput log) {
    try (Shop shop = Shop.start(store.shop().sources(Cloud.class, listener))) {
      store.put("shop/db-url", "postgres://app:secret^@db");

      await()
          .untilAsserted(
              () ->
                  assertThat(log)
                      .contains("could not refresh all beans", listener.getSimpleName()));
      assertThat(shop.property("db-url")).contains("secret");
      assertThat(log)
          .contains("URISyntaxException", listener.getSimpleName())
          .doesNotContain("secret");
    }
  }

  @Test
  void onlyTheBeansWhoseValuesChangeAreBoundAgain() {
    try (Shop shop =
        Shop.start(store.shop("pool.max=${size:3}").sources(Cloud.class, Others.class))) {
      Cloud cloud = shop.context().getBean(Cloud.class);
      Pool pool = shop.context().getBean(Pool.class);

      store.put("shop/greeting", "hello");
      cloud.awaitRefreshes(1);
      assertThat(pool.starts).hasValue(1);
      assertThat(shop.context().getBean(Sign.class).text).isEqualTo("hello");

      store.put("shop/size", 4);
      cloud.awaitRefreshes(2);
      assertThat(pool.starts).hasValue(2);
      assertThat(pool.getMax()).isEqualTo(4);
    }
  }

  @Test
  void aValueAtThePrefixOfABeanDoesNotCauseARejection() {
    try (Shop shop = Shop.start(store.shop().sources(Cloud.class, Others.class))) {
      store.put("shop/sign", "text");

      shop.context().getBean(Cloud.class).awaitRefreshes(1);
      assertThat(shop.property("sign")).isEqualTo("text");
    }
  }

  @Test
  void withWatchingDisabledOnlyARefreshReloadsTheConfiguration() {
    store.put("shop/limits.max", 5);

    try (Shop shop = Shop.start(store.shop("rondo.etcd.config.watch=false").sources(Cloud.class))) {
      store.put("shop/limits.max", 6);
      assertThat(shop.etcd().kv().watches()).isEmpty();
      assertThat(shop.limits().max()).isEqualTo(5);

      assertThat(shop.context().getBean(ContextRefresher.class).refresh())
          .containsExactly("limits.max");
      assertThat(shop.limits().max()).isEqualTo(6);
      assertThat(shop.context().getBean(LimitsBean.class).getMax()).isEqualTo(6);
    }
  }

  @Test
  void refreshingAFileUpdatesLiveRecordsAndClearsARejectionThatTheFileCaused(@TempDir Path folder)
      throws IOException {
    Path file = Files.writeString(folder.resolve("shop.properties"), "limits.min=2");
    var application = store.shop("spring.config.additional-location=" + file.toUri());

    try (Shop shop = Shop.start(application.sources(Cloud.class))) {
      ContextRefresher refresher = shop.context().getBean(ContextRefresher.class);
      EtcdImport imported = EtcdImport.of(shop.context()).orElseThrow();
      Files.writeString(file, "limits.min=8");
      refresher.refresh();
      assertThat(shop.limits().min()).isEqualTo(8);

      store.put("shop/limits.max", 5);
      await().until(() -> imported.status().state() == ConfigStatus.State.REFUSED);
      Files.writeString(file, "limits.min=3");
      refresher.refresh();

      shop.awaitMax(5);
      await().until(() -> imported.status().state() == ConfigStatus.State.CURRENT);
    }
  }

  @Test
  void aRefreshThatRacesWithAChangeDoesNotRestoreAnOlderRevision() {
    try (Shop shop = Shop.start(store.shop().sources(Cloud.class))) {
      ContextRefresher refresher = shop.context().getBean(ContextRefresher.class);
      for (int max = 2; max < 30; max++) {
        store.put("shop/limits.max", max);
        refresher.refresh();

        shop.awaitMax(max);
        assertThat(shop.property("limits.max")).isEqualTo("" + max);
      }
    }
  }

  static class Pool extends LimitsBean implements InitializingBean {
    private final AtomicInteger starts;

    Pool(AtomicInteger starts) {
      this.starts = starts;
    }

    @Override
    public void afterPropertiesSet() {
      starts.incrementAndGet();
    }
  }

  @ConfigurationProperties("sign")
  static class Sign {
    @Value("${greeting:}")
    volatile String text;
  }

  @EnableConfigurationProperties(Sign.class)
  static class Others {
    @Bean
    @ConfigurationProperties("pool")
    Pool pool() {
      return new Pool(new AtomicInteger());
    }
  }

  static class FailingListener {
    @Autowired Environment environment;

    @EventListener(EnvironmentChangeEvent.class)
    void changed() {
      var unused = environment.getProperty("pool-size", Integer.class);
      var failure = new IllegalStateException("pool not resized");
      failure.initCause(new IOException("no memory", failure)); // a cycle
      throw failure;
    }
  }

  static class ListenerThatCreatesABean {
    @Autowired BeanFactory beans;

    /** Quotes only a part of the value. */
    @Bean
    @RefreshScope
    IntSupplier dbPort(@Value("${db-url:postgres://db}") String url) {
      return URI.create(url.substring("postgres:".length()))::getPort;
    }

    @EventListener(RefreshScopeRefreshedEvent.class)
    void warmUp() {
      var unused = beans.getBean("dbPort", IntSupplier.class).getAsInt();
    }
  }

  static class ListenerThatParsesAValue {
    @Autowired Environment environment;

    @EventListener(EnvironmentChangeEvent.class)
    void changed() {
      var unused = URI.create(environment.getRequiredProperty("db-url"));
    }
  }

  @EnableScheduling
  static class Job {
    @Autowired Live<ShopLimits> limits;
    volatile int seen;

    @Scheduled(fixedDelay = 10)
    void run() {
      seen = limits.get().max();
    }
  }

  @EnableConfigurationProperties(LimitsBean.class)
  @ImportAutoConfiguration({
    RefreshAutoConfiguration.class,
    ConfigurationPropertiesRebinderAutoConfiguration.class
  })
  static class Cloud {
    final List<Set<String>> changes = new CopyOnWriteArrayList<>();
    private final AtomicInteger refreshes = new AtomicInteger();

    @Bean
    @RefreshScope
    IntSupplier scopedMax(@Value("${limits.max:10}") int max) {
      return () -> max;
    }

    @EventListener
    void changed(EnvironmentChangeEvent event) {
      changes.add(event.getKeys());
    }

    @EventListener(RefreshScopeRefreshedEvent.class)
    void refreshed() {
      refreshes.incrementAndGet();
    }

    void awaitRefreshes(int count) {
      await().until(refreshes::get, now -> now == count);
    }
  }
}
