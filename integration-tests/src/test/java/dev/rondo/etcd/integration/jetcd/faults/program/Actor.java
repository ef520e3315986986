package dev.rondo.etcd.integration.jetcd.faults.program;

/** A part of the program. It takes the steps of a round in their order, on a thread of its own. */
interface Actor {
  void take(RoundStep step);

  /** Ends its streams, so that they do not disturb the next round. */
  default void leave() {}
}
