package dev.rondo.etcd.spring.test;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.companion.CompanionCluster;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.boot.context.event.ApplicationContextInitializedEvent;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.boot.support.EnvironmentPostProcessorApplicationListener;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.test.context.TestContextAnnotationUtils;

/**
 * Starts the companion cluster for a test that is annotated with {@link WithEtcd}. This is an
 * application listener, because the hooks of Spring's test framework run after the configuration
 * import, which already needs the cluster. The listener finds the annotation on the application's
 * main class, which is the test class.
 */
final class CompanionStarter implements ApplicationListener<SpringApplicationEvent>, Ordered {
  static final String BEAN = "etcdCompanionCluster";
  static final String SOURCE = "@WithEtcd";

  private @Nullable CompanionCluster cluster; // kept only until the application has started

  /** Runs after the configuration files have been read, and before the import from etcd. */
  @Override
  public int getOrder() {
    return EnvironmentPostProcessorApplicationListener.DEFAULT_ORDER + 1;
  }

  @Override
  public void onApplicationEvent(SpringApplicationEvent event) {
    if (event instanceof ApplicationEnvironmentPreparedEvent prepared) {
      Class<?> test = event.getSpringApplication().getMainApplicationClass();
      WithEtcd wanted =
          test == null
              ? null
              : TestContextAnnotationUtils.findMergedAnnotation(test, WithEtcd.class);
      if (wanted != null) {
        start(wanted, prepared.getEnvironment().getPropertySources());
      }
    } else if (cluster != null && event instanceof ApplicationContextInitializedEvent initialized) {
      var beans =
          (DefaultSingletonBeanRegistry) initialized.getApplicationContext().getBeanFactory();
      beans.registerSingleton(BEAN, cluster);
      beans.registerDisposableBean(BEAN, cluster::close); // registered first, so closed last
    } else if (cluster != null && event instanceof ApplicationFailedEvent) {
      cluster.close();
    } else if (event instanceof ApplicationStartedEvent) {
      cluster = null;
    }
  }

  private void start(WithEtcd wanted, MutablePropertySources sources) {
    cluster = CompanionCluster.builder().members(wanted.members()).start();
    try (Etcd etcd = Etcd.builder().endpoints(cluster.endpoints()).build()) {
      keys(wanted).forEach(etcd.kv().with(call -> call.idempotent(true))::put);
    }
    sources.addFirst(
        new MapPropertySource(
            SOURCE,
            Map.of(
                "rondo.etcd.enabled",
                "true",
                "rondo.etcd.endpoints",
                String.join(",", cluster.endpoints()))));
    // Skip the drain time at shutdown, because no caller outlives this cluster.
    sources.addLast(
        new MapPropertySource(
            SOURCE + " registry", Map.of("rondo.etcd.registry.drain-time", "0s")));
    // The companion server has set this log level itself, but Spring Boot is about to reset it.
    sources.addLast(
        new MapPropertySource(
            SOURCE + " logging", Map.of("logging.level.org.apache.ratis", "error")));
  }

  static Map<String, String> keys(WithEtcd wanted) {
    Map<String, String> keys = new LinkedHashMap<>();
    for (String entry : wanted.keys()) {
      int equals = entry.indexOf('=');
      if (equals < 1) {
        throw new IllegalArgumentException(
            "each entry in the keys of @WithEtcd must have the form key=value, but was \""
                + entry
                + '"');
      }
      keys.put(entry.substring(0, equals), entry.substring(equals + 1));
    }
    return keys;
  }
}
