package dev.rondo.etcd.spring.live;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.TaskManagementConfigUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the {@code @RefreshScope} beans that have {@code @Scheduled} methods, and warns about each
 * of them once. A refresh destroys such a bean, which cancels its jobs, and Spring Cloud creates a
 * new instance only when other code calls the bean. Thread-safe.
 */
public final class ScheduledRefreshBeans implements BeanPostProcessor {
  private static final Logger LOG = LoggerFactory.getLogger(ScheduledRefreshBeans.class);

  private final ConfigurableListableBeanFactory beans;
  private final boolean isEnabled;
  private final Set<String> names = ConcurrentHashMap.newKeySet();

  /**
   * Creates the post-processor.
   *
   * @param hasLiveConfiguration false if the starter never refreshes beans in this application
   */
  public ScheduledRefreshBeans(
      ConfigurableListableBeanFactory beans, boolean hasLiveConfiguration) {
    this.beans = beans;
    this.isEnabled =
        hasLiveConfiguration
            && beans.containsBeanDefinition(
                TaskManagementConfigUtils.SCHEDULED_ANNOTATION_PROCESSOR_BEAN_NAME);
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (isEnabled && isRefreshScoped(name) && hasScheduledMethod(bean) && names.add(name)) {
      LOG.warn(
          "The bean '{}' has both @RefreshScope and a @Scheduled method. Every configuration change"
              + " in etcd restarts its schedule, and any other refresh stops its jobs. Remove"
              + " @RefreshScope, and read changing values from a Live record instead",
          ScopedProxyUtils.isScopedTarget(name)
              ? ScopedProxyUtils.getOriginalBeanName(name)
              : name);
    }
    return bean;
  }

  private boolean isRefreshScoped(String name) {
    return beans.containsBeanDefinition(name)
        && "refresh".equals(beans.getBeanDefinition(name).getScope());
  }

  private static boolean hasScheduledMethod(Object bean) {
    return Stream.of(
            ReflectionUtils.getUniqueDeclaredMethods(AopProxyUtils.ultimateTargetClass(bean)))
        .anyMatch(
            method ->
                !AnnotatedElementUtils.getMergedRepeatableAnnotations(method, Scheduled.class)
                    .isEmpty());
  }

  Set<String> names() {
    return Set.copyOf(names);
  }
}
