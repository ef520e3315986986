package dev.rondo.etcd.spring.config;

import dev.rondo.etcd.spring.connection.EtcdConfigurationException;
import dev.rondo.etcd.spring.connection.WhenEnabled;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;

/**
 * The two places of the import among the property sources, each marked by an empty source. Spring
 * ranks one like an imported file, and the other like the file of a profile.
 *
 * <p>The sources are known by their names, because other libraries may wrap them.
 */
record ImportMarker(EtcdLocation location) {
  private static final String NAME_PREFIX = "import of ";

  /** Returns the marker with the highest precedence; empty if etcd is not imported. */
  static Optional<ImportMarker> in(ConfigurableEnvironment environment) {
    if (!WhenEnabled.isImportEnabled(environment)) {
      return Optional.empty();
    }
    List<EtcdLocation> locations = locationsIn(environment);
    if (locations.stream().map(EtcdLocation::root).distinct().count() > 1) {
      throw new EtcdConfigurationException(
          "spring.config.import can import only one prefix from etcd, but lists several. To read"
              + " more folders under one prefix, use rondo.etcd.config.shared-folders");
    }
    return locations.stream().findFirst().map(ImportMarker::new);
  }

  /** Returns whether any of the imports of etcd lacks {@code optional:}. */
  static boolean isRequiredIn(ConfigurableEnvironment environment) {
    return locationsIn(environment).stream().anyMatch(EtcdLocation::isRequired);
  }

  private static List<EtcdLocation> locationsIn(ConfigurableEnvironment environment) {
    return environment.getPropertySources().stream()
        .map(PropertySource::getName)
        .filter(name -> name.startsWith(NAME_PREFIX))
        .map(name -> ConfigDataLocation.of(name.substring(NAME_PREFIX.length())))
        .filter(location -> location.hasPrefix(EtcdLocation.SCHEME))
        .map(EtcdLocation::new)
        .toList();
  }

  String ordinaryPlace() {
    return NAME_PREFIX + location;
  }

  String placeOfProfiles() {
    return "profiles in the " + ordinaryPlace();
  }

  /** Returns the markers, each followed by the sources that belong at its place. */
  ConfigData around(
      List<? extends PropertySource<?>> ordinary, List<? extends PropertySource<?>> ofProfiles) {
    List<PropertySource<?>> sources = new ArrayList<>();
    sources.add(new MapPropertySource(placeOfProfiles(), Map.of()));
    sources.addAll(ofProfiles);
    Set<PropertySource<?>> ranksHigher = Set.copyOf(sources);
    sources.add(new MapPropertySource(ordinaryPlace(), Map.of()));
    sources.addAll(ordinary);
    Collections.reverse(sources); // in ConfigData, later ones win
    var options =
        ConfigData.Options.of(ConfigData.Option.IGNORE_IMPORTS, ConfigData.Option.IGNORE_PROFILES);
    return new ConfigData(
        sources,
        source ->
            ranksHigher.contains(source)
                ? options.with(ConfigData.Option.PROFILE_SPECIFIC)
                : options);
  }
}
