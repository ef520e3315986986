package dev.rondo.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.spring.autoconfigure.EtcdAutoConfiguration;
import dev.rondo.etcd.spring.autoconfigure.EtcdLiveAutoConfiguration;
import java.time.Duration;
import java.util.List;
import org.assertj.core.util.Throwables;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/**
 * A running application with the starter's client and live records, and nothing else unless a test
 * adds it.
 */
public record Shop(ConfigurableApplicationContext context, Etcd etcd, Live<ShopLimits> live)
    implements AutoCloseable {
  public static final String IMPORT = "spring.config.import=etcd:";

  public static SpringApplicationBuilder on(List<String> endpoints, String... properties) {
    return new SpringApplicationBuilder(Beans.class)
        .registerShutdownHook(false)
        .properties("rondo.etcd.endpoints=" + String.join(",", endpoints))
        .properties(properties);
  }

  static SpringApplicationBuilder importing(List<String> endpoints, String... properties) {
    return on(endpoints, IMPORT).properties(properties);
  }

  public static Shop start(SpringApplicationBuilder application) {
    return application.run().getBean(Shop.class);
  }

  /** Returns the stack trace of a start that must fail, with all causes. */
  public static String failureOf(SpringApplicationBuilder application) {
    Throwable failure = catchThrowable(() -> application.run().close());
    assertThat(failure).as("the failure of the start").isNotNull();
    return Throwables.getStackTrace(failure);
  }

  ShopLimits limits() {
    return live.get();
  }

  public String property(String name) {
    return context.getEnvironment().getProperty(name);
  }

  void awaitMax(int max) {
    await().pollInterval(Duration.ofMillis(2)).until(() -> limits().max(), now -> now == max);
  }

  @Override
  public void close() {
    context.close();
  }

  @ImportAutoConfiguration({
    EtcdAutoConfiguration.class,
    EtcdLiveAutoConfiguration.class,
    SslAutoConfiguration.class
  })
  static class Beans {
    @Bean(destroyMethod = "")
    Shop shop(ConfigurableApplicationContext context, Etcd etcd, Live<ShopLimits> live) {
      return new Shop(context, etcd, live);
    }
  }
}
