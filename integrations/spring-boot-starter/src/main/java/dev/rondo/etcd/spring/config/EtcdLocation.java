package dev.rondo.etcd.spring.config;

import dev.rondo.etcd.spring.connection.EtcdConfigurationException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.core.env.Environment;

/** What follows {@code etcd:} in an import, and the folders below it. */
final class EtcdLocation extends ConfigDataResource {
  static final String SCHEME = "etcd:";

  private final String root;
  private final boolean isRequired;

  EtcdLocation(ConfigDataLocation location) {
    String given = location.getNonPrefixedValue(SCHEME).strip();
    if (given.contains(":") || given.startsWith("//")) {
      throw new EtcdConfigurationException(
          "spring.config.import takes a prefix of keys after \"etcd:\";"
              + " addresses belong in rondo.etcd.endpoints");
    }
    this.root = given.isEmpty() ? "config/" : given.replaceFirst("/?$", "/");
    this.isRequired = !location.isOptional();
  }

  String root() {
    return root;
  }

  boolean isRequired() {
    return isRequired;
  }

  /** Returns the prefixes that the application reads. Later ones override earlier ones. */
  List<String> folders(Environment environment) {
    String[] active = environment.getActiveProfiles();
    String[] profiles = active.length > 0 ? active : environment.getDefaultProfiles();
    Set<String> folders = new LinkedHashSet<>();
    for (String name :
        List.of("application", environment.getProperty("spring.application.name", "application"))) {
      folders.add(root + name + "/");
      for (String profile : profiles) {
        folders.add(root + name + "," + profile + "/");
      }
    }
    return List.copyOf(folders);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof EtcdLocation location
        && root.equals(location.root)
        && isRequired == location.isRequired;
  }

  @Override
  public int hashCode() {
    return Objects.hash(root, isRequired);
  }

  @Override
  public String toString() {
    return (isRequired ? "" : ConfigDataLocation.OPTIONAL_PREFIX) + SCHEME + root;
  }
}
