package dev.rondo.etcd.spring.live;

import dev.rondo.etcd.spring.connection.EtcdConfigurationException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggerGroup;
import org.springframework.boot.logging.LoggerGroups;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ApplicationContext;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.Environment;
import org.springframework.util.MultiValueMap;

/**
 * Applies changes of {@code logging.level.*} and {@code logging.group.*} at run time, so that
 * loggers get the levels that these properties would give them at startup. Spring Cloud's own
 * support is not enough: it ignores groups, and does not reset a level when its property is
 * removed.
 */
public final class LogLevels {
  private static final Logger LOG = LoggerFactory.getLogger(LogLevels.class);
  private static final String ROOT = LoggingSystem.ROOT_LOGGER_NAME;
  private static final Bindable<Map<String, LogLevel>> LEVELS =
      Bindable.mapOf(String.class, LogLevel.class);
  private static final Bindable<Map<String, List<String>>> GROUPS =
      Bindable.of(
          ResolvableType.forClassWithGenerics(MultiValueMap.class, String.class, String.class)
              .asMap());

  private final Environment environment;
  private final @Nullable LoggingSystem system;
  private final @Nullable LoggerGroups startupGroups;
  private final Set<String> declaredGroups;

  /**
   * The level that each logger had before a change added a property for it. That level is restored
   * when the property is removed.
   */
  private final Map<String, @Nullable LogLevel> previousLevels = new HashMap<>();

  public LogLevels(ApplicationContext context) {
    this.environment = context.getEnvironment();
    this.system = context.getBeanProvider(LoggingSystem.class).getIfUnique();
    this.startupGroups = context.getBeanProvider(LoggerGroups.class).getIfUnique();
    this.declaredGroups = groupsIn(environment).keySet();
  }

  /**
   * Validates the log levels in {@code next}, and returns an action that switches the loggers from
   * their current levels to those levels.
   *
   * @throws EtcdConfigurationException if a level is invalid
   */
  public Runnable prepare(Environment next) {
    try {
      Map<String, LogLevel> after = levelsIn(next);
      Map<String, LogLevel> before = levelsIn(environment);
      return system == null ? () -> {} : () -> change(system, before, after);
    } catch (BindException e) {
      throw new EtcdConfigurationException(BindFailures.describe(e));
    }
  }

  private void change(
      LoggingSystem logging, Map<String, LogLevel> before, Map<String, LogLevel> after) {
    for (String logger : before.keySet()) {
      if (!after.containsKey(logger)) {
        LogLevel previousLevel = previousLevels.remove(logger);
        set(
            logging,
            logger,
            previousLevel == null && logger.equals(ROOT) ? LogLevel.INFO : previousLevel);
      }
    }
    after.forEach(
        (logger, level) -> {
          if (!before.containsKey(logger)) {
            LoggerConfiguration old = logging.getLoggerConfiguration(logger);
            previousLevels.put(logger, old == null ? null : old.getConfiguredLevel());
          }
          if (level != before.get(logger)) {
            set(logging, logger, level);
          }
        });
  }

  private static void set(LoggingSystem logging, String logger, @Nullable LogLevel level) {
    try {
      logging.setLogLevel(logger.equals(ROOT) ? null : logger, level);
    } catch (RuntimeException e) { // not fatal, as in Spring Boot itself
      LOG.warn(
          "Cannot set the level of the logger {} after a configuration change in "
              + "etcd. The other changes are applied; see the logging system's exception "
              + "for the cause",
          logger,
          e);
    }
  }

  private Map<String, LogLevel> levelsIn(Environment source) {
    Map<String, List<String>> groups = groupsIn(source);
    Map<String, LogLevel> levels = new HashMap<>();
    Binder.get(source)
        .bind("logging.level", LEVELS)
        .orElseGet(Map::of)
        .forEach(
            (name, level) -> {
              for (String logger : loggersOf(name, groups)) {
                levels.put(logger.equalsIgnoreCase(ROOT) ? ROOT : logger, level);
              }
            });
    return levels;
  }

  private List<String> loggersOf(String name, Map<String, List<String>> groups) {
    LoggerGroup builtIn =
        startupGroups == null || declaredGroups.contains(name) ? null : startupGroups.get(name);
    List<String> members =
        groups.getOrDefault(name, builtIn == null ? List.of() : builtIn.getMembers());
    return members.isEmpty() ? List.of(name) : members;
  }

  private static Map<String, List<String>> groupsIn(Environment source) {
    return Binder.get(source).bind("logging.group", GROUPS).orElseGet(Map::of);
  }
}
