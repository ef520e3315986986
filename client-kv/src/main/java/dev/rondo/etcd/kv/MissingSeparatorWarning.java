package dev.rondo.etcd.kv;

import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of the first delete over a connection that may reach into other namespaces. Such a delete
 * is not refused, because prefixes of equal length need no separator.
 */
final class MissingSeparatorWarning {
  private static final Logger log = LoggerFactory.getLogger(MissingSeparatorWarning.class);

  private final AtomicBoolean isLogged = new AtomicBoolean();

  void logOnce() {
    if (isLogged.compareAndSet(false, true)) {
      log.warn(
          "deleting a range in a namespace whose prefix does not end with a separator, at {}: this"
              + " can also delete keys of other namespaces, because a prefix such as \"app1\""
              + " also matches \"app10\". End the prefix with \"/\"",
          caller());
    }
  }

  /** Returns the line of the application. The prefix is part of a key, so it is not logged. */
  private static String caller() {
    return StackWalker.getInstance()
        .walk(frames -> frames.filter(frame -> isOfApplication(frame.getClassName())).findFirst())
        .map(Object::toString)
        .orElse("an unknown location");
  }

  private static boolean isOfApplication(String className) {
    return !className.startsWith(KvClient.class.getPackageName()) && !className.startsWith("java.");
  }
}
