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
 * Reserves two positions for the import in the list of property sources, each with an empty source
 * as a marker. Spring gives one marker the precedence of an imported file, and the other the
 * precedence of a profile-specific file. The sources from etcd are later inserted after these
 * markers.
 *
 * <p>Markers are identified by name, because other libraries may wrap property sources.
 */
record ImportMarker(EtcdLocation location) {
  private static final String NAME_PREFIX = "import of ";

  /**
   * Returns the marker with the highest precedence, or empty if the application does not import
   * from etcd or the import is disabled.
   */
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

  /** Returns whether at least one {@code etcd:} import is not marked {@code optional:}. */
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

  /**
   * Returns the two markers as {@link ConfigData}, each followed by the sources that belong at its
   * position.
   */
  ConfigData around(
      List<? extends PropertySource<?>> ordinary, List<? extends PropertySource<?>> ofProfiles) {
    List<PropertySource<?>> sources = new ArrayList<>();
    sources.add(new MapPropertySource(placeOfProfiles(), Map.of()));
    sources.addAll(ofProfiles);
    Set<PropertySource<?>> ranksHigher = Set.copyOf(sources);
    sources.add(new MapPropertySource(ordinaryPlace(), Map.of()));
    sources.addAll(ordinary);
    Collections.reverse(sources); // in ConfigData, later sources override earlier ones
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
