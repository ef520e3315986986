package dev.rondo.etcd.jetcd.client;

import io.etcd.jetcd.Client;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls the listeners of programs. */
final class Callbacks {
  private static final Logger log = LoggerFactory.getLogger(Client.class);

  private Callbacks() {}

  /** Logs what {@code callback} throws, so that it disturbs neither other listeners nor a close. */
  static void run(Runnable callback) {
    try {
      callback.run();
    } catch (Throwable e) {
      log.warn("a listener failed", e);
    }
  }
}
