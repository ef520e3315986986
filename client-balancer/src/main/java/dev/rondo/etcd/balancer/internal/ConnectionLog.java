package dev.rondo.etcd.balancer.internal;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the logger for all messages that users should see about a connection. The messages come
 * from many internal classes, but share this one logger name.
 */
public final class ConnectionLog {
  private ConnectionLog() {}

  /** Returns the logger named after the {@code Connection} interface. */
  public static Logger get() {
    return LoggerFactory.getLogger("dev.rondo.etcd.balancer.Connection");
  }
}
