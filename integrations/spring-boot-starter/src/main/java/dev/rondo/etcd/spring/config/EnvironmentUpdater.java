package dev.rondo.etcd.spring.config;

import static java.util.stream.Collectors.joining;

import dev.rondo.etcd.spring.connection.EtcdConfigurationException;
import dev.rondo.etcd.spring.live.LiveRecords;
import dev.rondo.etcd.spring.source.ConfigFolder;
import dev.rondo.etcd.spring.source.EtcdPropertySource;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;

/**
 * Tries a revision on a copy of the environment, and gives it to the application only if it is
 * good. One thread uses it at a time.
 */
public final class EnvironmentUpdater {
  private static final Logger LOG = LoggerFactory.getLogger(EnvironmentUpdater.class);
  private static final int MAX_NAMED_KEYS = 10;

  private final ConfigurableEnvironment environment;
  private final LiveRecords records;
  private final BindingLock bindings;
  private final Consumer<Set<String>> refresh;
  private EtcdPropertySource current;
  private List<ConfigFolder> lastTried = List.of();

  /**
   * Creates an updater that begins with what the import has loaded.
   *
   * @param refresh gets the names of the changed properties, once for each applied revision
   */
  public EnvironmentUpdater(
      ConfigurableEnvironment environment,
      EtcdImport imported,
      LiveRecords records,
      BindingLock bindings,
      Consumer<Set<String>> refresh) {
    this.environment = environment;
    this.records = records;
    this.bindings = bindings;
    this.refresh = refresh;
    this.current = imported.firstSource();
  }

  void apply(ConfigSnapshot snapshot) {
    if (snapshot.folders().equals(lastTried)) {
      return; // several watches have signalled the same transaction
    }
    lastTried = snapshot.folders();
    var next = EtcdPropertySource.of(snapshot.folders(), environment);
    Set<String> changed = next.changesSince(current);
    ConfigurableEnvironment trial = copyWith(next);
    next.checkPlaceholders(trial);
    try {
      records.update(trial, () -> bindings.betweenBindings(() -> install(next)));
    } catch (EtcdConfigurationException e) {
      throw new EtcdConfigurationException(
          "%s. Revision %s differs in %s"
              .formatted(e.getMessage(), snapshot.revision().value(), keysOf(changed, next)));
    }
    LOG.info(
        "Applied revision {} of etcd; changed properties: {}",
        snapshot.revision().value(),
        changed.size());
    if (!changed.isEmpty()) {
      refresh.accept(changed);
    }
  }

  private ConfigurableEnvironment copyWith(EtcdPropertySource next) {
    var sources = new MutablePropertySources(environment.getPropertySources());
    sources.replace(EtcdPropertySource.NAME, next);
    var copy = new AbstractEnvironment(sources) {};
    ConfigurationPropertySources.attach(copy);
    return copy;
  }

  private void install(EtcdPropertySource next) {
    environment.getPropertySources().replace(EtcdPropertySource.NAME, next);
    current = next;
  }

  /** A constructor that throws, or a missing value, does not say which key is to blame. */
  private String keysOf(Set<String> names, EtcdPropertySource next) {
    return names.stream()
        .map(
            name ->
                next.containsProperty(name)
                    ? String.valueOf(next.getOrigin(name))
                    : name + ", which was in " + current.getOrigin(name))
        .distinct()
        .limit(MAX_NAMED_KEYS)
        .collect(joining("; "));
  }
}
