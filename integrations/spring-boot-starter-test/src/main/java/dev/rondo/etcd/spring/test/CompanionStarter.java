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
 * Starts the cluster of a test. The hooks of Spring's test framework run after the import, so this
 * is a listener of the application, whose main class is the test class.
 */
final class CompanionStarter implements ApplicationListener<SpringApplicationEvent>, Ordered {
  static final String BEAN = "etcdCompanionCluster";
  static final String SOURCE = "@WithEtcd";

  private @Nullable CompanionCluster cluster; // until the application has started

  /** After the files are read, and before the import. */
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
      beans.registerDisposableBean(BEAN, cluster::close); // the first one is closed last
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
    // No caller outlives this cluster, so there is nobody to wait for at the end.
    sources.addLast(
        new MapPropertySource(
            SOURCE + " registry", Map.of("rondo.etcd.registry.drain-time", "0s")));
    // Spring Boot is about to reset the level that the companion has set.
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
