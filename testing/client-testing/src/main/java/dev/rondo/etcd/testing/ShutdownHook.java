package dev.rondo.etcd.testing;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes all open resources when the JVM ends, so that an interrupted test run leaves no etcd
 * process behind.
 */
public final class ShutdownHook {
  private static final Logger log = LoggerFactory.getLogger(ShutdownHook.class);
  private static final Set<AutoCloseable> open = ConcurrentHashMap.newKeySet();
  private static final AtomicBoolean hooked = new AtomicBoolean();

  private ShutdownHook() {}

  public static void close(AutoCloseable resource) {
    open.add(resource);
    if (!hooked.getAndSet(true)) {
      Runtime.getRuntime().addShutdownHook(new Thread(ShutdownHook::closeAll, "etcd-at-exit"));
    }
  }

  public static void forget(AutoCloseable resource) {
    open.remove(resource);
  }

  private static void closeAll() {
    for (var resource : open) {
      try {
        resource.close();
      } catch (Exception e) {
        log.warn("cannot close {}", resource, e);
      }
    }
  }
}
