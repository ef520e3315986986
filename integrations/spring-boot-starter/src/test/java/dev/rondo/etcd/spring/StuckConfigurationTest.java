package dev.rondo.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.spring.autoconfigure.EtcdHealthAutoConfiguration;
import dev.rondo.etcd.testing.ManualPage;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.TcpProxy;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.config.NamingConvention;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.convert.converter.Converter;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Blocks the application's code while the starter applies a configuration change. */
@Slow
@ExtendWith(OutputCaptureExtension.class)
class StuckConfigurationTest {
  private static final String WARNING = "A configuration change is stuck";

  @RegisterExtension static final SharedStore store = new SharedStore();

  private final Gate gate = new Gate();

  /** Blocks its callers, even if they are interrupted, until the test opens it. */
  static final class Gate implements AutoCloseable {
    final CompletableFuture<Void> isReached = new CompletableFuture<>();
    final CompletableFuture<Void> isOpen = new CompletableFuture<>();

    void blockForTheTest() {
      isReached.complete(null);
      isOpen.join();
    }

    void awaitCaller() {
      await().until(isReached::isDone);
    }

    void open() {
      isOpen.complete(null);
    }

    /** Spring Cloud cannot close a context while a method of a refresh-scoped bean is running. */
    @Override
    public void close() {
      open();
    }
  }

  @AfterEach
  void openGate() {
    gate.open();
  }

  @Test
  void aBlockedListenerIsReportedAndHoldsUpNothingElse(CapturedOutput log) {
    try (Shop shop = Shop.start(WithoutSpringCloud.hideFrom(shop()))) {
      Live<Sale> sale = shop.context().getBean(Monitoring.class).sale;
      List<Integer> blocked = new CopyOnWriteArrayList<>();
      List<Integer> other = new CopyOnWriteArrayList<>();
      shop.live()
          .onChange(
              limits -> {
                blocked.add(limits.max());
                gate.blockForTheTest();
              });
      shop.live().onChange(limits -> other.add(limits.max()));
      store.put("shop/limits.max", 5);
      gate.awaitCaller();

      store.put("shop/sale.open", false);
      await().until(() -> !sale.get().open());
      for (int max = 6; max <= 50; max++) {
        store.put("shop/limits.max", max);
        shop.awaitMax(max);
      }

      await().until(() -> other.contains(50));
      await().until(() -> threadsNamed("rondo-config-listener") == 1);
      awaitReport(shop, log, "a listener of Live[", "blockForTheTest");
      gate.open();
      awaitCurrent(shop);
      await().until(() -> blocked, List.of(5, 50)::equals);
      assertThat(log).containsOnlyOnce(WARNING);
    }
  }

  @Test
  void aLongMethodOfARefreshScopedBeanIsReportedAndDoesNotHoldUpLiveRecords(CapturedOutput log) {
    try (Shop shop = Shop.start(shop().sources(CloudRefreshTest.Cloud.class, Exports.class));
        gate) {
      Export export = shop.context().getBean("export", Export.class);
      var unused = CompletableFuture.runAsync(export::run);
      gate.awaitCaller();
      store.put("application/other-team", "x");
      await().until(() -> shop.property("other-team") != null);

      store.put("shop/limits.max", 5);
      shop.awaitMax(5);
      store.put("shop/limits.min", 2);
      await().until(() -> shop.limits().min() == 2);

      awaitReport(shop, log, "the refresh of Spring Cloud's beans", "refreshAll");
      gate.open();
      awaitCurrent(shop);
      await().until(() -> export.max() == 5);
      await().until(() -> shop.context().getBean(LimitsBean.class).getMin() == 2);
      assertThat(shop.context().getBean(CloudRefreshTest.Cloud.class).changes)
          .containsExactly(Set.of("other-team"), Set.of("limits.max", "limits.min"));
    }
  }

  @Test
  void anOperatorsBlockedRefreshIsReportedAndDoesNotHoldUpLiveRecords(CapturedOutput log) {
    try (Shop shop = Shop.start(shop().sources(CloudRefreshTest.Cloud.class, Exports.class));
        gate) {
      Export export = shop.context().getBean("export", Export.class);
      var unused = CompletableFuture.runAsync(export::run);
      gate.awaitCaller();
      var operator =
          new Thread(shop.context().getBean(ContextRefresher.class)::refresh, "operator");
      operator.start();
      await().until(() -> operator.getState() == Thread.State.WAITING);

      store.put("shop/limits.max", 5);

      shop.awaitMax(5);
      awaitReport(shop, log, "the refresh of Spring Cloud's beans", "held by thread operator");
      gate.open();
      awaitCurrent(shop);
      await().until(() -> export.max() == 5);
    }
  }

  @Test
  void aChangeWaitsForARefreshThatWouldOverwriteIt(CapturedOutput log) {
    try (Shop shop = Shop.start(shop().sources(CloudRefreshTest.Cloud.class));
        gate) {
      Thread operator = startBlockedReload(shop);

      store.put("shop/limits.max", 5);

      awaitReport(shop, log, "Spring Cloud's reload of the environment", "SlowConfigServer");
      assertThat(shop.property("limits.max")).isNull();
      gate.open();
      shop.awaitMax(5);
      await().until(() -> !operator.isAlive());
      assertThat(shop.property("limits.max")).isEqualTo("5");
    }
  }

  @Test
  void aRefreshThatOverlapsTheShutdownEnds() {
    try (Shop shop = Shop.start(shop().sources(CloudRefreshTest.Cloud.class));
        gate) {
      Thread operator = startBlockedReload(shop);
      store.put("shop/limits.max", 5);

      shop.context().publishEvent(new ContextClosedEvent(shop.context()));
      gate.open();

      await().until(() -> !operator.isAlive() && threadsNamed("rondo-config") == 0);
    }
  }

  @Test
  void aSlowListenersExceptionDoesNotRevealAValueThatHasSinceChanged(CapturedOutput log) {
    try (Shop shop = Shop.start(shop().sources(CloudRefreshTest.Cloud.class, Database.class));
        gate) {
      store.put("shop/db-url", "postgres://app:secret@wrong");
      gate.awaitCaller();
      store.kv().delete("config/shop/db-url");
      await().until(() -> shop.property("db-url") == null);

      gate.open();

      await().untilAsserted(() -> assertThat(log).contains("could not refresh all beans"));
      assertThat(log).doesNotContain("secret");
    }
  }

  @Test
  void aBlockedConverterIsReported(CapturedOutput log) {
    try (Shop shop = Shop.start(shop().sources(Coupons.class))) {
      store.put("shop/coupon.code", "secret");

      awaitReport(shop, log, "the validation of revision", "blockForTheTest");
      gate.open();
      awaitCurrent(shop);
      assertThat(log).doesNotContain("secret");
    }
  }

  @Test
  void aWatchThatReceivesNoChangesIsReported() {
    try (TcpProxy proxy = store.newProxy();
        Shop shop =
            Shop.start(Shop.importing(List.of(proxy.authority())).sources(Monitoring.class))) {
      proxy.refuse();
      proxy.cut();

      await().until(() -> staleGauge(shop, "unreadable") == 1);
      assertThat(healthDetails(shop)).contains("UNREADABLE", "has not been active");
      proxy.accept();
      await().until(() -> staleGauge(shop, "unreadable") == 0);
    }
  }

  @Test
  void fastListenersRunOneAfterTheOtherAndMayRefreshTheContext() {
    try (Shop shop = Shop.start(shop().sources(CloudRefreshTest.Cloud.class))) {
      List<String> calls = new CopyOnWriteArrayList<>();
      shop.live().onChange(limits -> calls.add("first"));
      shop.live().onChange(limits -> calls.add("second"));
      shop.live()
          .onChange(
              limits -> {
                shop.context().getBean(ContextRefresher.class).refresh();
                calls.add("refreshed");
              });

      store.put("shop/limits.max", 5);

      await().until(() -> calls, List.of("first", "second", "refreshed")::equals);
    }
  }

  @Test
  void closingTheApplicationInterruptsABlockedListener() {
    var interrupted = new CompletableFuture<InterruptedException>();
    try (Shop shop = Shop.start(shop())) {
      shop.live()
          .onChange(
              limits -> {
                try {
                  gate.isReached.complete(null);
                  new CountDownLatch(1).await();
                } catch (InterruptedException e) {
                  interrupted.complete(e);
                }
              });
      store.put("shop/limits.max", 5);
      gate.awaitCaller();
    }

    await().until(interrupted::isDone);
    await().until(() -> threadsNamed("rondo-config-listener") == 0);
  }

  @Test
  void aScheduledJobInARefreshScopedBeanCausesAWarningAndSurvivesAChange(CapturedOutput log) {
    try (Shop shop = Shop.start(shop().sources(CloudRefreshTest.Cloud.class, Jobs.class))) {
      String atStartup = log.toString();
      AtomicInteger runs = shop.context().getBean(Jobs.class).runs;

      store.put("application/other-team", "x");
      shop.context().getBean(CloudRefreshTest.Cloud.class).awaitRefreshes(1);

      int before = runs.get();
      await().until(() -> runs.get() > before + 2);
      assertThat(atStartup).contains("The bean 'job' has both @RefreshScope and a @Scheduled");
      assertThat(log).containsOnlyOnce("has both @RefreshScope");
    }
  }

  @Test
  void theAlertRuleSelectsTheStaleGauge() {
    try (Shop shop = Shop.start(shop())) {
      Meter.Id gauge = meters(shop).get("etcd.client.config.stale").gauge().getId();

      assertThat(new ManualPage(Path.of("../../docs/alerts.yml")).text())
          .contains(
              "max by (job, %s) (%s) > 0"
                  .formatted(
                      gauge.getTags().get(0).getKey(),
                      gauge.getConventionName(NamingConvention.snakeCase)));
    }
  }

  /** Starts a refresh, and returns its thread once the refresh is blocked at the gate. */
  private Thread startBlockedReload(Shop shop) {
    SlowConfigServer.GATE.set(gate);
    var operator = new Thread(shop.context().getBean(ContextRefresher.class)::refresh);
    operator.start();
    gate.awaitCaller();
    return operator;
  }

  private SpringApplicationBuilder shop() {
    return store
        .shop()
        .sources(Monitoring.class)
        .initializers(context -> context.getBeanFactory().registerSingleton("gate", gate));
  }

  private static void awaitReport(Shop shop, CapturedOutput log, String step, String inStackTrace) {
    await().until(() -> staleGauge(shop, "stuck") == 1);
    assertThat(healthDetails(shop)).contains("STUCK", step, "has been running for");
    await().untilAsserted(() -> assertThat(log).contains(WARNING + ": " + step, inStackTrace));
  }

  private static void awaitCurrent(Shop shop) {
    await().until(() -> staleGauge(shop, "stuck") == 0);
    assertThat(healthDetails(shop)).contains("CURRENT");
  }

  private static SimpleMeterRegistry meters(Shop shop) {
    var registry = new SimpleMeterRegistry();
    shop.context().getBean("etcdConfigMetrics", MeterBinder.class).bindTo(registry);
    return registry;
  }

  private static double staleGauge(Shop shop, String cause) {
    Gauge gauge = meters(shop).find("etcd.client.config.stale").tag("cause", cause).gauge();
    return gauge == null ? 0 : gauge.value();
  }

  private static String healthDetails(Shop shop) {
    HealthIndicator indicator = shop.context().getBean(HealthIndicator.class);
    return String.valueOf(indicator.health().getDetails().get("configuration"));
  }

  private static long threadsNamed(String name) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().equals(name))
        .count();
  }

  @ConfigurationProperties("sale")
  record Sale(@DefaultValue("true") boolean open) {}

  @ImportAutoConfiguration(EtcdHealthAutoConfiguration.class)
  static class Monitoring {
    @Autowired Live<Sale> sale;
  }

  static class Export {
    @Autowired Gate gate;

    @Value("${limits.max:10}")
    int max;

    public void run() {
      gate.blockForTheTest();
    }

    public int max() {
      return max;
    }
  }

  static class Exports {
    @Bean
    @RefreshScope
    Export export() {
      return new Export();
    }
  }

  /**
   * Blocks a refresh after that refresh has read the imported sources. See {@code
   * spring.factories}.
   */
  static class SlowConfigServer implements EnvironmentPostProcessor {
    static final AtomicReference<Gate> GATE = new AtomicReference<>();

    @Override
    public void postProcessEnvironment(
        ConfigurableEnvironment environment, SpringApplication application) {
      Optional.ofNullable(GATE.getAndSet(null)).ifPresent(Gate::blockForTheTest);
    }
  }

  static class Database {
    @Autowired Gate gate;
    @Autowired Environment environment;

    @EventListener(EnvironmentChangeEvent.class)
    void reconnect() {
      String url = environment.getProperty("db-url");
      if (url != null) {
        gate.blockForTheTest();
        throw new IllegalStateException("cannot connect to " + url);
      }
    }
  }

  record Code(String text) {}

  @ConfigurationProperties("coupon")
  record Coupon(Code code) {}

  static class Coupons {
    @Autowired Live<Coupon> coupon;

    @Bean
    @ConfigurationPropertiesBinding
    static Converter<String, Code> codes(Gate gate) {
      return text -> {
        gate.blockForTheTest();
        return new Code(text);
      };
    }
  }

  @EnableScheduling
  static class Jobs {
    final AtomicInteger runs = new AtomicInteger();

    @Bean
    @RefreshScope
    Runnable job() {
      return new Runnable() {
        @Override
        @Scheduled(fixedDelay = 10)
        public void run() {
          runs.incrementAndGet();
        }
      };
    }
  }
}
