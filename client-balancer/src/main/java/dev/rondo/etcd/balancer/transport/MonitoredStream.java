package dev.rondo.etcd.balancer.transport;

import dev.rondo.etcd.balancer.health.StreamProgress;
import dev.rondo.etcd.balancer.internal.ReadableKey;
import org.jspecify.annotations.Nullable;

/** A long-lived stream, as the balancer sees it. Called in gRPC's synchronization context. */
public interface MonitoredStream {
  /** Returns whether the stream renews leases. Only the leader can, whichever member is asked. */
  boolean isRenewal();

  /** Returns what a heartbeat may read for this stream; null if its owner has named nothing. */
  @Nullable ReadableKey readableKey();

  /** Returns how far the messages of the stream have come. */
  StreamProgress progress();

  /** Returns whether the server would answer {@link #requestProgress}. */
  boolean canRequestProgress();

  /** Asks the server for a message with its revision. */
  void requestProgress();

  /** Tells the owner that another member would serve it better. {@code move} ends the stream. */
  void adviseMove(Runnable move);

  /** Lets the owner prepare for the end of the connection. {@code move} ends the stream. */
  void planMove(Runnable move);

  /** Called at each tick with whether the member is stale. */
  void setStale(boolean isStale);
}
