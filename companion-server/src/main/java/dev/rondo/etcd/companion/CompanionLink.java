package dev.rondo.etcd.companion;

import java.time.Duration;

/**
 * A one-way network link between two members, on which a test can drop or delay messages. Get a
 * link from {@link CompanionCluster#link(int, int)}.
 *
 * <p>The link carries all requests and responses that one member sends to the other. The opposite
 * direction is a separate link. Client traffic does not use these links, so clients notice a link
 * fault only through its effect on the cluster.
 */
public interface CompanionLink {
  /** Drops all messages that are sent on this link from now on, until you call {@link #heal}. */
  void drop();

  /** Delays all messages that are sent on this link from now on, until you call {@link #heal}. */
  void delay(Duration delay);

  /** Ends the faults that {@link #drop} and {@link #delay} have set on this link. */
  void heal();
}
