package dev.rondo.etcd.spring.source;

import dev.rondo.etcd.spring.connection.EtcdProperties;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/** A property, together with the etcd key that sets it. */
record EtcdProperty(String name, Object value, ConfigKey key) {
  private static final List<ConfigurationPropertyName> CONDITIONS = names("spring.config.activate");
  private static final List<ConfigurationPropertyName> IMPORT_CONTROL_PREFIXES =
      names("spring.config", "spring.profiles");

  private static List<ConfigurationPropertyName> names(String... prefixes) {
    return Stream.of(prefixes).map(ConfigurationPropertyName::of).toList();
  }

  /**
   * Returns whether this is a {@code spring.config.activate.*} property, which determines when its
   * document is active.
   */
  boolean isCondition() {
    return isBelow(CONDITIONS);
  }

  /**
   * Returns whether this is a {@code spring.config.*} or {@code spring.profiles.*} property, which
   * Spring evaluates while it imports files.
   */
  boolean controlsImports() {
    return isBelow(IMPORT_CONTROL_PREFIXES);
  }

  /**
   * Returns whether this property is needed before etcd is read, because it determines what is
   * imported and from where. Such a property cannot be set in etcd.
   */
  boolean isReadBeforeImport() {
    return controlsImports() || EtcdProperties.isNeededToImport(relaxed());
  }

  private boolean isBelow(List<ConfigurationPropertyName> prefixes) {
    ConfigurationPropertyName own = relaxed();
    return prefixes.stream().anyMatch(prefix -> prefix.equals(own) || prefix.isAncestorOf(own));
  }

  /**
   * Returns the name in a form that is equal for all spellings, such as {@code maxItems} and {@code
   * max-items}.
   */
  private ConfigurationPropertyName relaxed() {
    return ConfigurationPropertyName.adapt(name, '.');
  }

  @Override
  public String toString() {
    return name + " from " + key;
  }
}
