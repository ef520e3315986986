package dev.rondo.etcd.spring.config;

import dev.rondo.etcd.spring.connection.EtcdConfigurationException;
import dev.rondo.etcd.spring.connection.EtcdProperties;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * An empty source at the place of the import. Its loader cannot read etcd yet: Spring calls it
 * before it has read the files of the profiles, which may have the endpoints.
 */
final class ImportMarker extends MapPropertySource {
  private final EtcdLocation location;

  private ImportMarker(EtcdLocation location) {
    super("import of " + location, Map.of());
    this.location = location;
  }

  /** Returns the marker with the highest precedence; empty if etcd is not imported. */
  static Optional<ImportMarker> in(ConfigurableEnvironment environment) {
    if (!Binder.get(environment)
        .bind(EtcdProperties.PREFIX + ".config.enabled", Boolean.class)
        .orElseGet(() -> true)) {
      return Optional.empty();
    }
    List<ImportMarker> markers =
        environment.getPropertySources().stream()
            .filter(ImportMarker.class::isInstance)
            .map(ImportMarker.class::cast)
            .toList();
    if (markers.stream().map(marker -> marker.location.root()).distinct().count() > 1) {
      throw new EtcdConfigurationException("spring.config.import may name only one prefix in etcd");
    }
    return markers.stream().findFirst();
  }

  EtcdLocation location() {
    return location;
  }

  static final class Loader implements ConfigDataLoader<EtcdLocation> {
    @Override
    public ConfigData load(ConfigDataLoaderContext context, EtcdLocation location) {
      return new ConfigData(List.of(new ImportMarker(location)));
    }
  }
}
