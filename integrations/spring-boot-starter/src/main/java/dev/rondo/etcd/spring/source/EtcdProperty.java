package dev.rondo.etcd.spring.source;

import dev.rondo.etcd.spring.connection.EtcdProperties;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/** A property, and the key that sets it. */
record EtcdProperty(String name, Object value, ConfigKey key) {
  /** These decide what is imported and from where, so the import comes too late to set them. */
  private static final List<ConfigurationPropertyName> READ_EARLIER =
      Stream.of(EtcdProperties.PREFIX, "spring.config", "spring.profiles")
          .map(ConfigurationPropertyName::of)
          .toList();

  EtcdProperty {
    for (ConfigurationPropertyName prefix : READ_EARLIER) {
      if (prefix.isAncestorOf(relaxed(name))) {
        throw key.refused("sets " + prefix + ".*, which is read before the import");
      }
    }
  }

  /**
   * Returns a name that is equal for all spellings, such as {@code maxItems} and {@code max-items}.
   */
  static ConfigurationPropertyName relaxed(String name) {
    return ConfigurationPropertyName.adapt(name, '.');
  }

  @Override
  public String toString() {
    return name + " of " + key;
  }
}
