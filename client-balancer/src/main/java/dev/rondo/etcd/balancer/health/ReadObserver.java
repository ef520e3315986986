package dev.rondo.etcd.balancer.health;

/**
 * A listener for reads that may be hedged, that is, also sent to a second member if they are
 * overdue. Called on any thread.
 */
public interface ReadObserver {
  default void readStarted() {}

  /** Called when such a read has succeeded. */
  default void readCompleted(ReadPath path) {}
}
