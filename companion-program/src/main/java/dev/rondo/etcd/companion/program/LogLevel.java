package dev.rondo.etcd.companion.program;

import java.util.Locale;
import java.util.logging.Level;
import java.util.logging.Logger;

/** etcd's log levels, and what each means for the companion and for its libraries. */
enum LogLevel {
  DEBUG("debug", "info"),
  INFO("info", "off"),
  WARN("warn", "off"),
  ERROR("error", "off"),
  PANIC("off", "off"),
  FATAL("off", "off");

  private static final String PROPERTY = "org.slf4j.simpleLogger.";

  private final String own;
  private final String libraries;

  LogLevel(String own, String libraries) {
    this.own = own;
    this.libraries = libraries;
  }

  /** Must be called before the first logger is created. */
  void apply() {
    System.setProperty(PROPERTY + "defaultLogLevel", libraries);
    System.setProperty(PROPERTY + "log.org.apache.ratis", libraries); // or it logs only errors
    System.setProperty(PROPERTY + "log.dev.rondo", own);
    System.setProperty(PROPERTY + "showThreadName", "false");
    System.setProperty(PROPERTY + "showLogName", Boolean.toString(this == DEBUG));
    System.setProperty(PROPERTY + "showDateTime", "true");
    System.setProperty(PROPERTY + "dateTimeFormat", "HH:mm:ss.SSS");
    // gRPC logs through java.util.logging.
    Logger.getLogger("").setLevel(Level.parse(libraries.toUpperCase(Locale.ROOT)));
  }
}
