package dev.rondo.etcd.spring.config;

import java.util.function.Predicate;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/**
 * A copy of an environment, whose list of property sources can be changed without affecting the
 * application.
 */
final class EnvironmentCopy extends AbstractEnvironment {
  private EnvironmentCopy() {}

  /**
   * Returns a copy that has the profiles of {@code original}, and those of its property sources
   * that match {@code wanted}.
   */
  static ConfigurableEnvironment of(
      ConfigurableEnvironment original, Predicate<PropertySource<?>> wanted) {
    var copy = new EnvironmentCopy();
    original.getPropertySources().stream()
        .filter(
            source -> !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source))
        .filter(wanted)
        .forEach(copy.getPropertySources()::addLast);
    ConfigurationPropertySources.attach(copy);
    copy.setDefaultProfiles(original.getDefaultProfiles());
    copy.setActiveProfiles(original.getActiveProfiles());
    return copy;
  }
}
