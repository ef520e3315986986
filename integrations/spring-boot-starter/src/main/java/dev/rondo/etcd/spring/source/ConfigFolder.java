package dev.rondo.etcd.spring.source;

import dev.rondo.etcd.api.KeyValue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.core.env.Environment;

/**
 * The keys that begin with one prefix, such as {@code config/shop,prod/}.
 *
 * @param keys in key order
 */
public record ConfigFolder(String prefix, List<KeyValue> keys) {
  public ConfigFolder {
    keys = List.copyOf(keys);
  }

  /** Returns the properties of each document, and then those of all single keys. Later ones win. */
  List<List<EtcdProperty>> layers(Environment environment) {
    List<List<EtcdProperty>> layers = new ArrayList<>();
    Map<String, EtcdProperty> singles = new LinkedHashMap<>();
    for (KeyValue each : keys) {
      var key = new ConfigKey(prefix, each);
      if (Documents.isDocument(key)) {
        layers.addAll(Documents.parse(key, environment));
      } else if (!key.isFolderMarker()) {
        EtcdProperty property = key.asProperty();
        EtcdProperty other = singles.put(property.name(), property);
        if (other != null) {
          throw key.refused("names the same property as " + other.key());
        }
      }
    }
    layers.add(List.copyOf(singles.values()));
    return layers;
  }
}
