package dev.rondo.etcd.testing.etcd;

import java.time.Duration;

/** The link for messages from one member to another. The opposite direction is a separate link. */
public interface PeerLink {
  /** Refuses connections immediately, like a network without a route. */
  void cut();

  /** Withholds all data until healed, like a network that loses packets. */
  void drop();

  /** Delays all data by this much. */
  void delay(Duration delay);

  /** Ends all faults of this link. Those of the opposite link stay. */
  void heal();
}
