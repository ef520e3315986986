package dev.rondo.etcd.spring.live;

import java.util.List;
import java.util.Set;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;

/** Brings beans up to date after the environment has changed. Only Spring Cloud can do that. */
public interface BeanRefresh {
  static BeanRefresh of(ConfigurableApplicationContext context) {
    return ClassUtils.isPresent(
            "org.springframework.cloud.context.scope.refresh.RefreshScope",
            context.getClassLoader())
        ? new CloudRefresh(context)
        : (properties, beans) -> {};
  }

  /**
   * Refreshes the beans. A failure is logged.
   *
   * @param properties the names of the changed properties
   * @param beans the {@code @ConfigurationProperties} beans whose values may have changed
   */
  void refresh(Set<String> properties, List<String> beans);

  /**
   * Runs {@code action} after others have changed the environment, before beans are bound again.
   */
  default void afterOtherChanges(Runnable action) {}

  /** Runs {@code change} while no other refresh changes the environment. Calls may be nested. */
  default void exclusively(Runnable change) {
    change.run();
  }
}
