package dev.rondo.etcd.kv;

import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs a warning, once for each connection, when a range delete may also delete keys of other
 * namespaces because the namespace prefix does not end with a separator. The client does not reject
 * such a delete, because prefixes that all have the same length are safe without a separator.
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

  /**
   * Returns the place in the application's code that made the call. The warning shows this instead
   * of the prefix, because the prefix is part of a key, and keys are not logged.
   */
  private static String caller() {
    return StackWalker.getInstance()
        .walk(
            frames -> frames.filter(frame -> isApplicationClass(frame.getClassName())).findFirst())
        .map(Object::toString)
        .orElse("an unknown location");
  }

  private static boolean isApplicationClass(String className) {
    return !className.startsWith(KvClient.class.getPackageName()) && !className.startsWith("java.");
  }
}
