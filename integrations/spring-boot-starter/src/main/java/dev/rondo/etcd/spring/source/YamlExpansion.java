package dev.rondo.etcd.spring.source;

import java.io.StringReader;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.CollectionEndEvent;
import org.yaml.snakeyaml.events.DocumentStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.MappingStartEvent;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.events.ScalarEvent;

/**
 * Computes the expanded size of a YAML file, without expanding it. Spring's loader is designed for
 * trusted files: it copies the target of each alias, and repeats the whole path in each property
 * name.
 *
 * <p>This class reads the parser's events, and remembers only the size of each node that has an
 * anchor. A merge key needs no special handling, because its value is an ordinary alias or mapping.
 */
final class YamlExpansion {
  /**
   * The estimated number of characters that a list index, such as {@code [10]}, adds to a property
   * name.
   */
  private static final int INDEX_LENGTH = 4;

  /**
   * The size of a node, including all of its descendants.
   *
   * @param characters the total length of the scalars, and of the parts of the property names from
   *     this node down
   */
  private record Size(long nodes, long characters) {
    Size under(long pathLength) {
      return new Size(nodes, characters + nodes * pathLength);
    }

    Size plus(Size other) {
      return new Size(nodes + other.nodes, characters + other.characters);
    }
  }

  private final ConfigKey key;
  private final ParseBudget budget;
  private final Iterator<Event> events;
  private final Map<String, Size> anchors = new HashMap<>(); // only fully parsed nodes

  private YamlExpansion(ConfigKey key, ParseBudget budget) {
    var options = new LoaderOptions();
    options.setCodePointLimit(Integer.MAX_VALUE); // rondo.etcd.config.max-size applies instead
    this.key = key;
    this.budget = budget;
    this.events = new Yaml(options).parse(new StringReader(key.text())).iterator();
  }

  /** Counts the file against the budget, and throws as soon as the budget is exhausted. */
  static void charge(ConfigKey key, ParseBudget budget) {
    new YamlExpansion(key, budget).readDocuments();
  }

  private void readDocuments() {
    while (events.hasNext()) {
      if (events.next() instanceof DocumentStartEvent) {
        budget.spendDocument(key);
        anchors.clear();
        read(events.next(), 0, 0);
      }
    }
  }

  private Size read(Event event, long pathLength, int depth) {
    ParseBudget.checkDepth(key, depth);
    String anchor = ((NodeEvent) event).getAnchor();
    if (event instanceof AliasEvent) {
      Size target = anchors.get(anchor);
      if (target == null) {
        throw key.refused(
            "is not valid YAML at line %s: an alias refers to its own parent or a missing anchor"
                .formatted(event.getStartMark().getLine() + 1));
      }
      return spend(target, pathLength);
    }
    anchors.remove(anchor); // if the anchor is reused, it refers to this node from here on
    Size size =
        event instanceof ScalarEvent scalar
            ? spend(new Size(1, scalar.getValue().length()), pathLength)
            : readCollection(event instanceof MappingStartEvent, pathLength, depth);
    if (anchor != null) {
      anchors.put(anchor, size);
    }
    return size;
  }

  private Size readCollection(boolean isMapping, long pathLength, int depth) {
    Size size = spend(new Size(1, 0), pathLength);
    for (Event next = events.next(); !(next instanceof CollectionEndEvent); next = events.next()) {
      long partLength = INDEX_LENGTH;
      if (isMapping) {
        Size name = read(next, 0, depth + 1); // a key can also be an alias or a collection
        size = size.plus(name);
        partLength = name.characters() + name.nodes();
        next = events.next();
      } else {
        size = size.plus(spend(new Size(1, 0), 0)); // an index counts as a node, like a key
      }
      size = size.plus(read(next, pathLength + partLength, depth + 1).under(partLength));
    }
    return size;
  }

  private Size spend(Size size, long pathLength) {
    budget.spend(key, size.nodes(), size.under(pathLength).characters());
    return size;
  }
}
