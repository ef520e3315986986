package dev.rondo.etcd.spring.source;

import java.util.List;
import java.util.Locale;

/**
 * Limits what one revision may cost once it is parsed. Aliases, nested names and placeholders let a
 * few bytes in etcd expand to gigabytes, in all instances of an application at once.
 *
 * <p>Each method throws the refusal of the key with which the revision exceeds a limit.
 */
final class ParseBudget {
  /** Allows 50,000 properties at most. Spring needs more than 1 KB for each. */
  private static final int MAX_NODES = 100_000;

  /** On top of the stored size, which {@code rondo.etcd.config.max-size} limits. */
  private static final int MAX_ADDED_CHARACTERS = 10_000_000;

  /** Each document is a property source, and Spring searches the sources one by one. */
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
   * Counts the parents in names such as {@code a.b[0].c} as nodes, because Spring keeps an object
   * for each of them. Parents that a name shares with the previous name count once.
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
