package dev.rondo.etcd.spring.source;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * Merges properties by the rules that Spring has for several sources: any spelling of a name
 * overrides the others, maps are merged, and a list is replaced as a whole.
 */
final class Overrides {
  private Overrides() {}

  /** Puts {@code layer} over the properties in {@code merged}. */
  static void apply(List<EtcdProperty> layer, Map<String, EtcdProperty> merged) {
    Map<ConfigurationPropertyName, EtcdProperty> values = new HashMap<>();
    Set<ConfigurationPropertyName> lists = new HashSet<>();
    for (EtcdProperty property : layer) {
      values.put(EtcdProperty.relaxed(property.name()), property);
      int firstElement = property.name().indexOf("[0]");
      if (firstElement > 0) {
        lists.add(EtcdProperty.relaxed(property.name().substring(0, firstElement)));
      }
    }
    merged
        .keySet()
        .removeIf(name -> isInReplacedList(EtcdProperty.relaxed(name), lists, values.keySet()));
    merged.replaceAll((name, old) -> values.getOrDefault(EtcdProperty.relaxed(name), old));
    layer.forEach(property -> merged.put(property.name(), property));
  }

  /** A list is written either as elements with an index, or as one value with commas. */
  private static boolean isInReplacedList(
      ConfigurationPropertyName name,
      Set<ConfigurationPropertyName> lists,
      Set<ConfigurationPropertyName> values) {
    return lists.contains(name)
        || IntStream.range(1, name.getNumberOfElements())
            .filter(name::isNumericIndex)
            .mapToObj(name::chop)
            .anyMatch(list -> lists.contains(list) || values.contains(list));
  }
}
