package dev.rondo.etcd.spring.config;

import static java.util.stream.Collectors.joining;

import dev.rondo.etcd.spring.connection.EtcdConfigurationException;
import dev.rondo.etcd.spring.live.BeanRefresh;
import dev.rondo.etcd.spring.live.LiveRecords;
import dev.rondo.etcd.spring.live.LogLevels;
import dev.rondo.etcd.spring.live.PropertiesBeans;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.origin.Origin;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Validates a new revision on a copy of the environment. Only if the revision is valid, it updates
 * the application's environment, live records and log levels. Listeners and beans follow in a
 * second step, because they may block.
 */
final class EnvironmentUpdater {
  private static final Logger LOG = LoggerFactory.getLogger(EnvironmentUpdater.class);
  private static final int MAX_NAMED_KEYS = 10;

  private final ConfigurableApplicationContext context;
  private final ImportedSources sources;
  private final LiveRecords records;
  private final BindingLock bindings;
  private final BeanRefresh refresh;
  private final PropertiesBeans beans;
  private final LogLevels logLevels;

  EnvironmentUpdater(
      ConfigurableApplicationContext context,
      ImportedSources sources,
      LiveRecords records,
      BindingLock bindings,
      BeanRefresh refresh) {
    this.context = context;
    this.sources = sources;
    this.records = records;
    this.bindings = bindings;
    this.refresh = refresh;
    this.beans = new PropertiesBeans(context, records);
    this.logLevels = new LogLevels(context);
  }

  /**
   * Validates and applies a revision. Only one thread at a time may call this method.
   *
   * @throws EtcdConfigurationException if the revision is invalid, in which case nothing has
   *     changed
   */
  void apply(ConfigSnapshot snapshot) {
    Trial trial = sources.prepare(snapshot, context);
    ConfigurableEnvironment next = trial.environment();
    List<String> affected = beans.affectedBy(trial.changed(), next);
    try {
      Runnable setLevels = logLevels.prepare(next);
      records.update(
          next,
          () -> {
            beans.check(affected, next);
            bindings.betweenBindings(() -> sources.install(trial));
            setLevels.run();
          });
    } catch (EtcdConfigurationException e) {
      if (trial.changed().isEmpty()) {
        throw e;
      }
      throw new EtcdConfigurationException(
          "%s. Revision %s differs from the active configuration in: %s"
              .formatted(e.getMessage(), snapshot.revision().value(), changedKeys(trial)));
    }
    LOG.info(
        "Applied the configuration from etcd revision {}; changed properties: {}",
        snapshot.revision().value(),
        trial.changed().size());
    sources.newWarnings().forEach(LOG::warn);
    if (!trial.changed().isEmpty()) {
      refresh.add(trial.changed(), affected);
    }
  }

  /**
   * Calls the listeners and refreshes the beans for the revisions that have been applied. The
   * caller must not hold the lock of {@link BeanRefresh#exclusively}, which a listener may need.
   */
  void announce() {
    records.notifyListeners();
    refresh.refresh();
  }

  /**
   * Lists the changed keys for an error message. Some failures, such as an exception from a
   * constructor or a missing value, do not reveal which key has caused them.
   */
  private String changedKeys(Trial trial) {
    return trial.changed().stream()
        .map(
            name ->
                trial.folders().originOf(name).map(Origin::toString).orElseGet(() -> deleted(name)))
        .distinct()
        .limit(MAX_NAMED_KEYS)
        .collect(joining("; "));
  }

  private String deleted(String name) {
    return "the removed property "
        + name
        + ", which was in "
        + sources.installed().originOf(name).orElseThrow();
  }
}
