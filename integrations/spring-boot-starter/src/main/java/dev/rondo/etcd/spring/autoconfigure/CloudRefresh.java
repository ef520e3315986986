package dev.rondo.etcd.spring.autoconfigure;

import dev.rondo.etcd.spring.live.BindFailures;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ApplicationContext;

/**
 * Tells Spring Cloud which properties have changed. Its {@code ContextRefresher} would also load
 * all other imports again, and would report no change, because the environment is already up to
 * date.
 */
final class CloudRefresh implements Consumer<Set<String>> {
  private static final Logger LOG = LoggerFactory.getLogger(CloudRefresh.class);

  private final ApplicationContext context;

  CloudRefresh(ApplicationContext context) {
    this.context = context;
  }

  @Override
  public void accept(Set<String> changed) {
    RefreshScope scope = context.getBeanProvider(RefreshScope.class).getIfAvailable();
    if (scope == null) {
      return; // spring.cloud.refresh.enabled=false
    }
    try {
      context.publishEvent(new EnvironmentChangeEvent(context, changed));
    } catch (RuntimeException e) {
      LOG.warn("Spring Cloud could not refresh all beans: {}", BindFailures.describe(e));
    }
    scope.refreshAll();
  }
}
