package dev.rondo.etcd.balancer.transport;

import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.health.StreamFreshness;
import dev.rondo.etcd.balancer.health.StreamProgress;
import dev.rondo.etcd.balancer.internal.ReadableKey;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** A long-lived stream, as the balancer sees it. Called in gRPC's synchronization context. */
public interface MonitoredStream {
  /** Returns whether the stream renews leases. Only the leader can, whichever member is asked. */
  boolean isRenewal();

  /** Returns what a heartbeat may read for this stream; null if its owner has named nothing. */
  @Nullable ReadableKey readableKey();

  /** Returns how far the messages of the stream have come. */
  StreamProgress progress();

  /** Returns how current the watches of the stream are. */
  StreamFreshness freshness();

  /** Returns when the stream's member was last known to be current, by its connection's health. */
  OptionalLong confirmedAt(MemberHealth health);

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
