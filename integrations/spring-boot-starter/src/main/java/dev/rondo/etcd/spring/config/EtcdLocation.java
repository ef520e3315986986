package dev.rondo.etcd.spring.config;

import dev.rondo.etcd.spring.connection.EtcdConfigurationException;
import dev.rondo.etcd.spring.connection.EtcdProperties;
import dev.rondo.etcd.spring.source.FolderName;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.core.env.Environment;

/**
 * An {@code etcd:} location in {@code spring.config.import}. It holds the key prefix that follows
 * {@code etcd:}, and determines which folders under that prefix the application reads.
 */
final class EtcdLocation extends ConfigDataResource {
  static final String SCHEME = "etcd:";

  private final String root;
  private final boolean isRequired;

  EtcdLocation(ConfigDataLocation location) {
    String given = location.getNonPrefixedValue(SCHEME).strip();
    if (given.contains(":") || given.startsWith("//")) {
      throw new EtcdConfigurationException(
          "in spring.config.import, \"etcd:\" may only be followed by a key prefix;"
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

  /** Returns the folders that the application reads. Later folders override earlier ones. */
  List<FolderName> folders(Environment environment, EtcdProperties.Config config) {
    String[] active = environment.getActiveProfiles();
    String[] profiles = active.length > 0 ? active : environment.getDefaultProfiles();
    List<String> names = new ArrayList<>(config.sharedFolders());
    if (names.isEmpty()) {
      names.add("application");
    }
    String own = environment.getProperty("spring.application.name");
    if (own != null) {
      names.removeIf(own::equals);
      names.add(own);
    }
    List<FolderName> folders = new ArrayList<>();
    for (String name : new LinkedHashSet<>(names)) {
      folders.add(new FolderName(root + name + "/", false));
      for (String profile : profiles) {
        folders.add(new FolderName(root + name + "," + profile + "/", true));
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
