package dev.rondo.etcd.spring.config;

import dev.rondo.etcd.spring.source.EtcdPropertySource;
import dev.rondo.etcd.spring.source.ParsedFolders;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/**
 * Finds properties in profile folders that are overridden under the default precedence, but would
 * take effect with {@code rondo.etcd.config.profiles-first=true}.
 */
final class HiddenProperties {
  private HiddenProperties() {}

  /**
   * Returns a warning for each overridden property. {@code environment} must already contain the
   * sources of {@code folders}.
   */
  static List<String> warnings(
      ParsedFolders folders, ConfigurableEnvironment environment, ImportMarker marker) {
    List<EtcdPropertySource> ofProfiles =
        folders.sources().stream().filter(source -> source.folder().isOfProfile()).toList();
    List<PropertySource<?>> outranked =
        environment.getPropertySources().stream()
            .dropWhile(source -> !source.getName().equals(marker.placeOfProfiles()))
            .filter(source -> !ofProfiles.contains(source))
            .toList();
    Iterable<ConfigurationPropertySource> all =
        ConfigurationPropertySources.from(
            environment.getPropertySources().stream()
                .filter(source -> !source.getName().equals(CipherValues.SOURCE))
                .toList());
    List<String> warnings = new ArrayList<>();
    for (EtcdPropertySource source : ofProfiles) {
      for (String name : source.getPropertyNames()) {
        winner(all, name)
            .filter(winner -> isIn(winner, outranked))
            .filter(winner -> !winner.getValue().toString().equals("" + source.getProperty(name)))
            .ifPresent(winner -> warnings.add(warning(name, source, winner)));
      }
    }
    return warnings;
  }

  private static Optional<ConfigurationProperty> winner(
      Iterable<ConfigurationPropertySource> sources, String name) {
    ConfigurationPropertyName relaxed = ConfigurationPropertyName.adapt(name, '.');
    for (ConfigurationPropertySource source : sources) {
      try {
        ConfigurationProperty property = source.getConfigurationProperty(relaxed);
        if (property != null) {
          return Optional.of(property);
        }
      } catch (RuntimeException e) {
        break; // Jasypt cannot decrypt the value, and will report that to the code that reads it
      }
    }
    return Optional.empty();
  }

  private static boolean isIn(ConfigurationProperty property, List<PropertySource<?>> sources) {
    ConfigurationPropertySource source = property.getSource();
    return source != null && sources.contains(source.getUnderlyingSource());
  }

  private static String warning(
      String name, EtcdPropertySource source, ConfigurationProperty winner) {
    return ("%s from %s has no effect, because %s overrides it."
            + " Set rondo.etcd.config.profiles-first to true to let profile folders win,"
            + " or to false to keep the current precedence")
        .formatted(name, source.getOrigin(name), winner.getOrigin());
  }
}
