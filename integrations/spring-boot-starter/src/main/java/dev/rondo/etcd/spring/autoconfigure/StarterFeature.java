package dev.rondo.etcd.spring.autoconfigure;

import static java.util.stream.Collectors.joining;

import dev.rondo.etcd.spring.connection.EtcdProperties;
import dev.rondo.etcd.spring.connection.WhenEnabled;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * An optional feature of the starter that needs a single {@code Etcd} bean.
 *
 * @param libraryClass the class that must be on the class path for the feature to be available
 * @param switches the properties that can turn the feature off
 */
record StarterFeature(String name, String libraryClass, List<String> switches) {
  static final StarterFeature LOCKS =
      new StarterFeature(
          "locks",
          "org.springframework.integration.support.locks.LockRegistry",
          List.of(EtcdLockProperties.PREFIX + ".enabled"));
  private static final StarterFeature HEALTH =
      new StarterFeature(
          "health",
          "org.springframework.boot.health.contributor.HealthIndicator",
          List.of("management.health.etcd.enabled"));
  private static final StarterFeature METRICS =
      new StarterFeature(
          "metrics",
          "io.micrometer.core.instrument.MeterRegistry",
          List.of("management.metrics.enable.etcd"));
  private static final StarterFeature REGISTRY =
      new StarterFeature(
          "registration and discovery",
          "org.springframework.cloud.client.discovery.DiscoveryClient",
          List.of("spring.cloud.discovery.enabled", EtcdProperties.PREFIX + ".registry.enabled"));

  /**
   * Returns the comma-separated names of the features whose library is present and that are not
   * turned off, or an empty string if there are none.
   */
  static String expectedBy(ApplicationContext context) {
    return Stream.of(HEALTH, METRICS, LOCKS, REGISTRY)
        .filter(feature -> ClassUtils.isPresent(feature.libraryClass, context.getClassLoader()))
        .filter(feature -> feature.isSwitchedOn(context.getEnvironment()))
        .map(StarterFeature::name)
        .collect(joining(", "));
  }

  boolean isSwitchedOn(Environment environment) {
    return switches.stream().allMatch(property -> WhenEnabled.isOn(environment, property));
  }
}
