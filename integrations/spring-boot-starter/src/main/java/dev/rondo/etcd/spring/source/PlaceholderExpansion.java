package dev.rondo.etcd.spring.source;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.springframework.core.env.PropertySource;
import org.springframework.util.PropertyPlaceholderHelper;

/**
 * Checks that {@code ${…}} placeholders can be resolved within a {@link ParseBudget}. Like YAML
 * aliases, placeholders that refer to each other can grow exponentially, and Spring resolves them
 * without any limit.
 */
final class PlaceholderExpansion {
  private static final String PREFIX = "${";
  private static final PropertyPlaceholderHelper PLACEHOLDERS =
      new PropertyPlaceholderHelper(PREFIX, "}", ":", '\\', true);

  private final Iterable<? extends PropertySource<?>> sources;
  private final ParseBudget budget;
  private final Map<String, Optional<String>> values = new HashMap<>(); // caches slow lookups

  /**
   * Creates a check.
   *
   * @param sources the property sources in which placeholders are looked up; earlier sources
   *     override later ones
   */
  PlaceholderExpansion(Iterable<? extends PropertySource<?>> sources, ParseBudget budget) {
    this.sources = sources;
    this.budget = budget;
  }

  /**
   * Throws an {@code EtcdConfigurationException} if the property's placeholders are circular, or
   * exhaust the budget.
   */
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
   * Counts {@code text} against the budget before Spring parses it. Each placeholder counts as one
   * node. Spring's parser copies a nested placeholder once per nesting level, so each character is
   * counted once per level too.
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
