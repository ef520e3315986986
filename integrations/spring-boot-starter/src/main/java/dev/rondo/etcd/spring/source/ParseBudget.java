package dev.rondo.etcd.spring.source;

import java.util.List;
import java.util.Locale;

/**
 * Limits how large the configuration of one revision may become when it is parsed. YAML aliases,
 * nested names and placeholders can expand a few bytes in etcd to gigabytes, and would do so in all
 * instances of an application at the same time.
 *
 * <p>When a limit is exceeded, the methods throw an {@code EtcdConfigurationException} that reports
 * the key that was being parsed.
 */
final class ParseBudget {
  /**
   * Limits the number of nodes: names, list indexes, values, lists, mappings and placeholders.
   * Spring needs more than 1 KB of heap for each property. A property in a file takes two nodes,
   * and more if its name has parents, so files can hold 50,000 flat properties, but fewer nested
   * ones.
   */
  private static final int MAX_NODES = 100_000;

  /**
   * Limits the characters that expansion may add to the stored size. The stored size itself is
   * limited by {@code rondo.etcd.config.max-size}.
   */
  private static final int MAX_ADDED_CHARACTERS = 10_000_000;

  /**
   * Limits the number of documents, because each document becomes a property source, and Spring
   * searches the sources one by one.
   */
  private static final int MAX_DOCUMENTS = 1_000;

  private static final int MAX_DEPTH = 100;

  private long nodesLeft = MAX_NODES;
  private long charactersLeft;
  private long documentsLeft = MAX_DOCUMENTS;

  ParseBudget(long storedBytes) {
    this.charactersLeft = storedBytes + MAX_ADDED_CHARACTERS;
  }

  void spend(ConfigKey key, long nodes, long characters) {
    nodesLeft -= nodes;
    charactersLeft -= characters;
    check(nodesLeft >= 0, key, "expands the configuration to more than %,d nodes", MAX_NODES);
    check(
        charactersLeft >= 0,
        key,
        "expands the configuration by more than %,d characters",
        MAX_ADDED_CHARACTERS);
  }

  void spendDocument(ConfigKey key) {
    documentsLeft--;
    check(
        documentsLeft >= 0,
        key,
        "brings the configuration to more than %,d documents",
        MAX_DOCUMENTS);
  }

  /**
   * Counts the parents in property names as nodes, because Spring keeps an object for each parent.
   * For example, the parents of {@code a.b.c} are {@code a} and {@code a.b}. Parents that a name
   * shares with the previous name are not counted again.
   */
  void spendParents(List<EtcdProperty> properties) {
    String previous = "";
    for (EtcdProperty property : properties) {
      String name = property.name();
      int shared = 0;
      while (shared < Math.min(name.length(), previous.length())
          && name.charAt(shared) == previous.charAt(shared)) {
        shared++;
      }
      checkDepth(property.key(), 1 + separators(name));
      spend(property.key(), separators(name.substring(shared)), 0);
      previous = name;
    }
  }

  private static long separators(String name) {
    return name.chars().filter(each -> each == '.' || each == '[').count();
  }

  static void checkDepth(ConfigKey key, long depth) {
    check(depth <= MAX_DEPTH, key, "is nested more than %,d levels deep", MAX_DEPTH);
  }

  private static void check(boolean isWithinLimit, ConfigKey key, String refusal, int limit) {
    if (!isWithinLimit) {
      throw key.refused(
          String.format(Locale.ROOT, refusal, limit)
              + ", which exceeds a fixed limit. Simplify the configuration");
    }
  }
}
