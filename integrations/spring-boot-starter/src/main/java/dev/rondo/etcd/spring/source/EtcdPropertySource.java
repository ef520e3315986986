package dev.rondo.etcd.spring.source;

import dev.rondo.etcd.spring.connection.EtcdConfigurationException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.env.PropertySourceInfo;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;

/**
 * The properties of all folders at one revision. It is one immutable source, so that the
 * environment gets the next revision in one step.
 */
public final class EtcdPropertySource extends MapPropertySource
    implements OriginLookup<String>, PropertySourceInfo {
  public static final String NAME = "etcd";

  private final Map<String, EtcdProperty> properties;

  private EtcdPropertySource(Map<String, EtcdProperty> properties) {
    super(NAME, values(properties));
    this.properties = properties;
  }

  /**
   * Parses the keys.
   *
   * @param folders later ones override earlier ones
   * @param environment says which profiles are active
   * @throws EtcdConfigurationException if a key cannot be used
   */
  public static EtcdPropertySource of(List<ConfigFolder> folders, Environment environment) {
    Map<String, EtcdProperty> merged = new LinkedHashMap<>();
    for (ConfigFolder folder : folders) {
      folder.layers(environment).forEach(layer -> Overrides.apply(layer, merged));
    }
    return new EtcdPropertySource(merged);
  }

  private static Map<String, Object> values(Map<String, EtcdProperty> properties) {
    Map<String, Object> values = new LinkedHashMap<>();
    properties.forEach((name, property) -> values.put(name, property.value()));
    return Collections.unmodifiableMap(values);
  }

  /** Refuses a value that can never be resolved in {@code environment}, which has this source. */
  public void checkPlaceholders(Environment environment) {
    for (EtcdProperty property : properties.values()) {
      try {
        environment.resolvePlaceholders(property.value().toString());
      } catch (IllegalArgumentException | StackOverflowError e) {
        throw property
            .key()
            .refused("gives " + property.name() + " a placeholder that leads to itself");
      }
    }
  }

  /** Returns the names of the properties that were added, changed or removed. */
  public Set<String> changesSince(EtcdPropertySource before) {
    Set<String> names = new TreeSet<>(properties.keySet());
    names.addAll(before.properties.keySet());
    names.removeIf(name -> Objects.equals(getProperty(name), before.getProperty(name)));
    return Collections.unmodifiableSet(names);
  }

  @Override
  public @Nullable Origin getOrigin(String name) {
    EtcdProperty property = properties.get(name);
    return property == null ? null : property.key();
  }

  @Override
  public boolean isImmutable() {
    return true;
  }

  /** The inherited method shows all values if debug logging is on. */
  @Override
  public String toString() {
    return "EtcdPropertySource[" + properties.size() + " properties]";
  }
}
