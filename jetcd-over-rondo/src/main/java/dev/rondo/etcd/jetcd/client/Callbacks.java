package dev.rondo.etcd.jetcd.client;

import dev.rondo.etcd.balancer.observer.RedactedException;
import io.etcd.jetcd.Client;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls the application's listeners, and catches their exceptions. */
final class Callbacks {
  private static final Logger log = LoggerFactory.getLogger(Client.class);

  private Callbacks() {}

  /**
   * Runs {@code callback}, and logs any exception, so that a faulty listener cannot disturb other
   * listeners or the closing of the client.
   */
  static void run(Runnable callback) {
    try {
      callback.run();
    } catch (Throwable e) {
      log.warn(
          "a listener failed; correct the listener or observer that the stack trace shows",
          RedactedException.forLog(e));
    }
  }
}
