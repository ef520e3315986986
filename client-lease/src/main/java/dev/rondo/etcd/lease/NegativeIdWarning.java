package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.LeaseId;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs a warning the first time that a connection grants a lease with a negative ID. The client
 * does not reject such a grant, because only old etcd versions mishandle negative IDs.
 */
final class NegativeIdWarning {
  private static final Logger log = LoggerFactory.getLogger(NegativeIdWarning.class);

  private final AtomicBoolean isLogged = new AtomicBoolean();

  void logOnce(LeaseId id) {
    if (isLogged.compareAndSet(false, true)) {
      log.warn(
          "lease {} has a negative id: etcd before 3.4.20, and 3.5 before 3.5.3, forgets such a"
              + " lease when a member restarts, and keeps its keys; choose positive ids",
          id);
    }
  }
}
