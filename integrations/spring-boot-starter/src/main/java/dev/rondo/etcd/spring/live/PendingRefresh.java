package dev.rondo.etcd.spring.live;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.springframework.core.env.Environment;

/** Collects the changes that the beans have not been refreshed for yet. Thread-safe. */
final class PendingRefresh {
  /**
   * Above this many property names, the names of deleted properties are dropped. Otherwise, keys
   * that come and go during a stuck refresh would fill the heap.
   */
  static final int MAX_NAMES = 10_000;

  private final Environment environment;

  // Guarded by this.
  private Set<String> properties = new LinkedHashSet<>();
  private final Set<String> beans = new LinkedHashSet<>();

  /** The changed properties, and the {@code @ConfigurationProperties} beans that they affect. */
  record Changes(Set<String> properties, List<String> beans) {}

  PendingRefresh(Environment environment) {
    this.environment = environment;
  }

  synchronized void add(Set<String> changed, List<String> affected) {
    if (properties.size() > MAX_NAMES) {
      properties.removeIf(name -> !environment.containsProperty(name));
    }
    properties.addAll(changed);
    beans.addAll(affected);
  }

  synchronized boolean isEmpty() {
    return properties.isEmpty();
  }

  /** Removes and returns the collected changes. */
  synchronized Optional<Changes> take() {
    if (isEmpty()) {
      return Optional.empty();
    }
    var changes = new Changes(properties, List.copyOf(beans));
    properties = new LinkedHashSet<>();
    beans.clear();
    return Optional.of(changes);
  }
}
