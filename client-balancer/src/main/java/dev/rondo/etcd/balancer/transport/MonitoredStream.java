package dev.rondo.etcd.balancer.transport;

import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.health.StreamFreshness;
import dev.rondo.etcd.balancer.health.StreamProgress;
import dev.rondo.etcd.balancer.internal.ReadableKey;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The monitor's view of a long-lived stream, which carries watches or lease renewals. The stream's
 * <em>owner</em> is the component that has opened it, and that reopens it after a failover. All
 * methods are called in gRPC's synchronization context.
 */
public interface MonitoredStream {
  /**
   * Returns whether the stream renews leases. Only the leader can renew a lease, so any other
   * member forwards the renewals.
   */
  boolean isRenewal();

  /**
   * Returns a key that the watch heartbeat may read for this stream, or null if the owner has not
   * provided one.
   */
  @Nullable ReadableKey readableKey();

  /** Returns the tracker for the revision that the stream's messages have reached. */
  StreamProgress progress();

  /** Returns the tracker for how up to date the stream's watches are. */
  StreamFreshness freshness();

  /**
   * Returns the {@code nanoTime} at which the stream's member was last known to be up to date, or
   * empty if there is no such time.
   *
   * @param health the health of the stream's connection
   */
  OptionalLong confirmedAt(MemberHealth health);

  /** Returns whether the server would answer {@link #requestProgress}. */
  boolean canRequestProgress();

  /** Sends a watch progress request, which the server answers with its current revision. */
  void requestProgress();

  /**
   * Advises the owner to fail over, because another member would serve the stream better. The owner
   * may choose to stay.
   *
   * @param failOver ends the stream when the owner runs it
   */
  void adviseFailover(Runnable failOver);

  /**
   * Tells the owner to fail over everything that can continue at another member.
   *
   * @param failOver ends the stream. The owner runs it unless a watch on the stream is stranded
   */
  void urgeFailover(Runnable failOver);

  /**
   * Tells the owner that the stream must fail over shortly, for example because its connection is
   * ending, so that the owner can prepare.
   *
   * @param failOver ends the stream. The owner runs it as soon as it is ready
   */
  void planFailover(Runnable failOver);

  /** Tells the stream whether its member may be out of date. Called at each tick. */
  void setStale(boolean isStale);
}
