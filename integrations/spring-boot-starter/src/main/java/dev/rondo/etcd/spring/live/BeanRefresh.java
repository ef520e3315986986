package dev.rondo.etcd.spring.live;

import dev.rondo.etcd.spring.threads.ConfigThreads;
import java.util.List;
import java.util.Set;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * Updates beans after the environment has changed. This needs Spring Cloud, so without Spring
 * Cloud, the implementation does nothing.
 */
public interface BeanRefresh {
  static BeanRefresh of(ConfigurableApplicationContext context, ConfigThreads threads) {
    return ClassUtils.isPresent(
            "org.springframework.cloud.context.scope.refresh.RefreshScope",
            context.getClassLoader())
        ? new CloudRefresh(context, threads)
        : new BeanRefresh() {};
  }

  /**
   * Records a change for the next {@link #refresh}.
   *
   * @param properties the names of the changed properties
   * @param beans the names of the {@code @ConfigurationProperties} beans whose values may have
   *     changed
   */
  default void add(Set<String> properties, List<String> beans) {}

  /**
   * Refreshes the beans for the recorded changes. Failures are logged instead of thrown. A refresh
   * that takes long continues in the background.
   */
  default void refresh() {}

  /**
   * Registers {@code action} to run whenever something other than the starter has changed the
   * environment, for example {@code /actuator/refresh}. The action runs before Spring Cloud rebinds
   * the beans.
   */
  default void afterOtherChanges(Runnable action) {}

  /**
   * Reports that the calling thread's refresh is about to read the imported sources. Until that
   * refresh has written the sources back, {@link #exclusively} makes other threads wait.
   */
  default void beginReload() {}

  /**
   * Runs {@code change} under a lock that keeps other threads from changing the environment. The
   * lock is reentrant.
   */
  default void exclusively(Runnable change) {
    change.run();
  }
}
