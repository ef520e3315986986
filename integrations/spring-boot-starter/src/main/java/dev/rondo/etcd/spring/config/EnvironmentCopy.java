package dev.rondo.etcd.spring.config;

import java.util.function.Predicate;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/** An environment that can be changed without any effect on the application. */
final class EnvironmentCopy extends AbstractEnvironment {
  private EnvironmentCopy() {}

  /** Returns a copy with the profiles and the {@code wanted} sources of {@code original}. */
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
