package dev.rondo.etcd.spring.source;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.springframework.core.env.PropertySource;
import org.springframework.util.PropertyPlaceholderHelper;

/**
 * Resolves placeholders within a budget. Placeholders that refer to each other multiply as the
 * aliases of YAML do, and Spring resolves them without a limit.
 */
final class PlaceholderExpansion {
  private static final String PREFIX = "${";
  private static final PropertyPlaceholderHelper PLACEHOLDERS =
      new PropertyPlaceholderHelper(PREFIX, "}", ":", '\\', true);

  private final Iterable<? extends PropertySource<?>> sources;
  private final ParseBudget budget;
  private final Map<String, Optional<String>> values = new HashMap<>(); // saves slow searches

  /**
   * Creates a check.
   *
   * @param sources have the values that placeholders refer to; earlier sources win
   */
  PlaceholderExpansion(Iterable<? extends PropertySource<?>> sources, ParseBudget budget) {
    this.sources = sources;
    this.budget = budget;
  }

  /** Refuses a property whose placeholders lead to themselves, or exhaust the budget. */
  void check(EtcdProperty property) {
    ConfigKey key = property.key();
    String value = property.value().toString();
    if (!value.contains(PREFIX)) {
      return;
    }
    try {
      PLACEHOLDERS.replacePlaceholders(
          charge(key, value), name -> valueOf(name).map(text -> charge(key, text)).orElse(null));
    } catch (IllegalArgumentException | StackOverflowError e) {
      throw key.refused(
          "sets " + property.name() + " to a value with a circular placeholder reference");
    }
  }

  private Optional<String> valueOf(String name) {
    return values.computeIfAbsent(name, this::search);
  }

  private Optional<String> search(String name) {
    for (PropertySource<?> source : sources) {
      Object value = source.getProperty(name);
      if (value != null) {
        return Optional.of(value.toString());
      }
    }
    return Optional.empty();
  }

  /**
   * Charges a text before Spring parses it. Each placeholder is a node. The parser copies a nested
   * placeholder once for each level, so its characters count that often.
   */
  private String charge(ConfigKey key, String text) {
    long placeholders = 0;
    long characters = 0;
    int depth = 0;
    for (int i = 0; i < text.length(); i++) {
      if (text.startsWith(PREFIX, i)) {
        placeholders++;
      } else if (text.charAt(i) == '{' && (depth > 0 || text.startsWith(PREFIX, i - 1))) {
        ParseBudget.checkDepth(key, ++depth);
      } else if (text.charAt(i) == '}' && depth > 0) {
        depth--;
      }
      characters += Math.max(1, depth);
    }
    budget.spend(key, placeholders, characters);
    return text;
  }
}
