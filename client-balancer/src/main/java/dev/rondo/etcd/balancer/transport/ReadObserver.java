package dev.rondo.etcd.balancer.transport;

import dev.rondo.etcd.balancer.latency.ReadPath;

/** Is notified of the reads of a connection that have a {@link Hedge}. Called on any thread. */
public interface ReadObserver {
  void readStarted();

  /** Called for reads that have succeeded. */
  void readCompleted(ReadPath path, long nanos);
}
