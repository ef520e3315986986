package dev.rondo.etcd.spring.source;

import dev.rondo.etcd.api.KeyValue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The keys in one configuration folder. A folder is a key prefix such as {@code config/shop/}. Each
 * key holds either a single property or a whole file.
 *
 * @param keys sorted by key
 */
public record ConfigFolder(FolderName name, List<KeyValue> keys) {
  public ConfigFolder {
    keys = List.copyOf(keys);
  }

  /**
   * Returns one property source for each document in the folder's files, followed by one source for
   * all keys that hold a single property. Later sources override earlier ones.
   */
  List<EtcdPropertySource> sources(ParseBudget budget, Consumer<String> warnings) {
    List<ConfigKey> all = keys.stream().map(key -> new ConfigKey(name.prefix(), key)).toList();
    List<EtcdPropertySource> sources = new ArrayList<>();
    for (ConfigKey file : Documents.filesAmong(all)) {
      List<List<EtcdProperty>> documents = Documents.parse(file, budget);
      for (int i = 0; i < documents.size(); i++) {
        budget.spendParents(documents.get(i));
        sources.add(EtcdPropertySource.ofDocument(name, file, i, documents.get(i)));
      }
    }
    List<EtcdProperty> singleKeys = singleKeys(all, warnings);
    budget.spendParents(singleKeys);
    sources.add(EtcdPropertySource.ofSingleKeys(name, singleKeys));
    return sources;
  }

  long storedBytes() {
    return keys.stream().mapToLong(key -> key.key().size() + key.value().size()).sum();
  }

  private static List<EtcdProperty> singleKeys(List<ConfigKey> keys, Consumer<String> warnings) {
    Map<String, EtcdProperty> properties = new LinkedHashMap<>();
    for (ConfigKey key : keys) {
      if (Documents.isFile(key) || key.isFolderMarker()) {
        continue;
      }
      if (!key.isPropertyName()) {
        warnings.accept(
            key
                + " is ignored: it is not a property name. Delete the key, or give it a name"
                + " such as shop.max-items or shop/hosts[0]");
        continue;
      }
      if (Documents.looksLikeFile(key)) {
        warnings.accept(
            key
                + " is treated as one property, not as a file. To have it parsed as a file, use"
                + " one of the names "
                + Documents.FILE_NAMES);
      }
      EtcdProperty property = key.asProperty();
      EtcdProperty other = properties.put(property.name(), property);
      if (other != null) {
        throw key.refused("sets the same property as " + other.key() + "; delete one of them");
      }
    }
    return List.copyOf(properties.values());
  }
}
