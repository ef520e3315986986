package dev.rondo.etcd.balancer.internal.runtime;

import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.observer.RedactedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls an application's listener for a single element of a batch, so that an exception skips only
 * that element and not the rest of the batch.
 */
public final class ListenerCalls {
  private static final Logger log = LoggerFactory.getLogger(ListenerCalls.class);

  private ListenerCalls() {}

  /**
   * Runs {@code call}, and logs anything that it throws.
   *
   * @param element what is being delivered, for the log: "an event" or "a change"
   */
  public static void runOrSkip(String element, Revision revision, Runnable call) {
    try {
      call.run();
    } catch (Throwable e) { // also errors, as for a listener that gets a whole batch
      log.warn(
          "skipping {} of revision {}, because a listener threw an exception for it. It is not"
              + " delivered again; correct the listener, or catch the exception there",
          element,
          revision,
          RedactedException.forLog(e));
    }
  }
}
