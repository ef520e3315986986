package dev.rondo.etcd.spring.discovery;

import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.client.discovery.health.DiscoveryClientHealthIndicatorProperties;
import org.springframework.core.env.Environment;

/**
 * Changes a default of Spring Cloud's discovery health indicator, so that it calls the discovery
 * client's {@code probe()} instead of listing all services. An application that only registers
 * itself may lack permission to read that list. An explicit {@code use-services-query} property
 * still applies.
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
