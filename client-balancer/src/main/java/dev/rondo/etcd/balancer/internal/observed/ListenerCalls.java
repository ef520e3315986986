package dev.rondo.etcd.balancer.internal.observed;

import dev.rondo.etcd.api.Revision;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls a listener for one element of a batch, so that its failure costs only that element. */
public final class ListenerCalls {
  private static final Logger log = LoggerFactory.getLogger(ListenerCalls.class);

  private ListenerCalls() {}

  /** Runs {@code call}, and logs what it throws. The element is "an event" or "a change". */
  public static void runOrSkip(String element, Revision revision, Runnable call) {
    try {
      call.run();
    } catch (Throwable e) { // as for the listener of a whole batch
      log.warn(
          "skipping {} of revision {}, because a listener threw an exception for it",
          element,
          revision,
          e);
    }
  }
}
