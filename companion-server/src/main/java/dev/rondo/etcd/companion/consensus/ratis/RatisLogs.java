package dev.rondo.etcd.companion.consensus.ratis;

import java.io.IOException;
import java.util.Properties;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets Ratis log only errors, unless the application has given its logger a level. Ratis logs
 * hundreds of lines for a start, and warns of each member that a test kills.
 *
 * <p>SLF4J cannot set levels, so this class asks the backend. It uses public APIs, by reflection,
 * because the companion depends on no backend.
 */
public final class RatisLogs {
  private static final String NAME = "org.apache.ratis";

  /** The JDK forgets the level of a logger that nobody refers to. */
  private static final class JdkLogger {
    static final Logger RATIS = Logger.getLogger(NAME);
  }

  private RatisLogs() {}

  /**
   * Call it before the first class of Ratis is used, and again whenever the backend may have been
   * configured anew, as by Spring Boot.
   */
  public static void quiet() {
    var logger = LoggerFactory.getLogger(NAME);
    if (!logger.isWarnEnabled()) {
      return;
    }
    try {
      quietBackendOf(logger);
    } catch (ReflectiveOperationException | IOException | LinkageError | RuntimeException e) {
      LoggerFactory.getLogger(RatisLogs.class).debug("cannot set the level of {}", NAME, e);
    }
  }

  private static void quietBackendOf(Object logger)
      throws ReflectiveOperationException, IOException {
    var loader = logger.getClass().getClassLoader();
    switch (logger.getClass().getName()) {
      case "ch.qos.logback.classic.Logger" -> quietLogger(logger);
      case "org.apache.logging.slf4j.Log4jLogger" -> quietLog4j2(loader);
      case "org.slf4j.simple.SimpleLogger", "org.slf4j.impl.SimpleLogger" ->
          quietSimpleLogger(loader);
      case "org.slf4j.reload4j.Reload4jLoggerAdapter",
          "org.slf4j.impl.Reload4jLoggerAdapter",
          "org.slf4j.impl.Log4jLoggerAdapter" ->
          quietLogger(
              Class.forName("org.apache.log4j.Logger", true, loader)
                  .getMethod("getLogger", String.class)
                  .invoke(null, NAME));
      // Bridges to the JDK's log have many names: SLF4J's, and those of JBoss and Quarkus.
      default -> {
        if (JdkLogger.RATIS.getLevel() == null) {
          JdkLogger.RATIS.setLevel(Level.SEVERE);
        }
      }
    }
  }

  /** Loggers of Logback and of Log4j 1 have the same methods. */
  private static void quietLogger(Object logger) throws ReflectiveOperationException {
    var getLevel = logger.getClass().getMethod("getLevel");
    if (getLevel.invoke(logger) == null) {
      var level = getLevel.getReturnType();
      logger.getClass().getMethod("setLevel", level).invoke(logger, error(level));
    }
  }

  private static void quietLog4j2(ClassLoader loader) throws ReflectiveOperationException {
    var core = "org.apache.logging.log4j.core.";
    var logger =
        Class.forName("org.apache.logging.log4j.LogManager", true, loader)
            .getMethod("getLogger", String.class)
            .invoke(null, NAME);
    var nearest = Class.forName(core + "Logger", true, loader).getMethod("get").invoke(logger);
    if (!NAME.equals(nearest.getClass().getMethod("getName").invoke(nearest))) {
      var level = Class.forName("org.apache.logging.log4j.Level", true, loader);
      Class.forName(core + "config.Configurator", true, loader)
          .getMethod("setLevel", String.class, level)
          .invoke(null, NAME, error(level));
    }
  }

  private static Object error(Class<?> level) throws ReflectiveOperationException {
    return level.getField("ERROR").get(null);
  }

  /** A system property would override the application's file. */
  private static void quietSimpleLogger(ClassLoader loader) throws IOException {
    var key = "org.slf4j.simpleLogger.log." + NAME;
    var configured = new Properties();
    try (var file = loader.getResourceAsStream("simplelogger.properties")) {
      if (file != null) {
        configured.load(file);
      }
    }
    if (!configured.containsKey(key)) {
      System.getProperties().putIfAbsent(key, "error");
    }
  }
}
