package dev.rondo.etcd.spring.live;

import java.util.List;
import java.util.Set;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * Updates beans after the environment has changed. This needs Spring Cloud, so without Spring
 * Cloud, the implementation does nothing.
 */
public interface BeanRefresh {
  static BeanRefresh of(ConfigurableApplicationContext context) {
    return ClassUtils.isPresent(
            "org.springframework.cloud.context.scope.refresh.RefreshScope",
            context.getClassLoader())
        ? new CloudRefresh(context)
        : (properties, beans) -> {};
  }

  /**
   * Refreshes the beans. Failures are logged instead of thrown.
   *
   * @param properties the names of the changed properties
   * @param beans the names of the {@code @ConfigurationProperties} beans whose values may have
   *     changed
   */
  void refresh(Set<String> properties, List<String> beans);

  /**
   * Registers {@code action} to run whenever something other than the starter has changed the
   * environment, for example {@code /actuator/refresh}. The action runs before Spring Cloud rebinds
   * the beans.
   */
  default void afterOtherChanges(Runnable action) {}

  /**
   * Runs {@code change} under a lock that keeps any other refresh from changing the environment.
   * The lock is reentrant.
   */
  default void exclusively(Runnable change) {
    change.run();
  }
}
