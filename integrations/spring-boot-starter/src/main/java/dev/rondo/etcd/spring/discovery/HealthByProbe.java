package dev.rondo.etcd.spring.discovery;

import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.client.discovery.health.DiscoveryClientHealthIndicatorProperties;
import org.springframework.core.env.Environment;

/**
 * Makes Spring Cloud's health indicator probe the discovery client, unless the application says
 * otherwise. By default it lists all services, which an application that only registers may not be
 * permitted to read.
 */
final class HealthByProbe implements BeanPostProcessor {
  private static final String PROPERTY =
      "spring.cloud.discovery.client.health-indicator.use-services-query";

  private final Environment environment;

  HealthByProbe(Environment environment) {
    this.environment = environment;
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String beanName) {
    if (bean instanceof DiscoveryClientHealthIndicatorProperties properties) {
      properties.setUseServicesQuery(
          Binder.get(environment).bind(PROPERTY, Boolean.class).orElseGet(() -> false));
    }
    return bean;
  }
}
