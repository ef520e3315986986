package dev.rondo.etcd.spring.source;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.env.PropertySourceInfo;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;

/**
 * A property source for one document of a file in etcd, or for all single-property keys in one
 * folder. The starter does not merge these sources itself, so that Spring's usual rules for lists
 * and maps apply.
 */
public final class EtcdPropertySource extends MapPropertySource
    implements OriginLookup<String>, PropertySourceInfo {
  private static final String NAME_PREFIX = "etcd [";

  private final FolderName folder;
  private final Map<String, EtcdProperty> properties = new LinkedHashMap<>();

  private EtcdPropertySource(String name, FolderName folder, List<EtcdProperty> properties) {
    super(name, values(properties));
    this.folder = folder;
    properties.forEach(property -> this.properties.put(property.name(), property));
  }

  static EtcdPropertySource ofSingleKeys(FolderName folder, List<EtcdProperty> properties) {
    return new EtcdPropertySource(NAME_PREFIX + folder + "]", folder, properties);
  }

  static EtcdPropertySource ofDocument(
      FolderName folder, ConfigKey file, int index, List<EtcdProperty> properties) {
    String name = NAME_PREFIX + folder + file.name() + "] (document #" + index + ")";
    return new EtcdPropertySource(name, folder, properties);
  }

  private static Map<String, Object> values(List<EtcdProperty> properties) {
    Map<String, Object> values = new LinkedHashMap<>();
    properties.forEach(property -> values.put(property.name(), property.value()));
    return Collections.unmodifiableMap(values);
  }

  /**
   * Returns whether {@code source} holds properties from etcd. This checks the name instead of the
   * class, because other libraries may have wrapped the source.
   */
  public static boolean isFromEtcd(PropertySource<?> source) {
    return source.getName().startsWith(NAME_PREFIX);
  }

  public FolderName folder() {
    return folder;
  }

  Collection<EtcdProperty> properties() {
    return properties.values();
  }

  EtcdPropertySource without(Predicate<EtcdProperty> unwanted) {
    return new EtcdPropertySource(
        getName(), folder, properties().stream().filter(unwanted.negate()).toList());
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

  /**
   * Returns only the name. The inherited method would include all values if debug logging is on.
   */
  @Override
  public String toString() {
    return getName();
  }
}
