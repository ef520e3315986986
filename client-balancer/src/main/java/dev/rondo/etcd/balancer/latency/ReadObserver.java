package dev.rondo.etcd.balancer.latency;

/** Is notified of the reads that may be copied to a second member. Called on any thread. */
public interface ReadObserver {
  default void readStarted() {}

  /** Called for reads that have succeeded. */
  default void readCompleted(ReadPath path) {}
}
