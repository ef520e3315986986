package dev.rondo.etcd.lease;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.internal.Ttls;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Namespace;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Grants, renews and revokes leases. Safe for use by many threads.
 *
 * <p>A lease has a time to live. When it expires or is revoked, the server deletes the keys that
 * were put with it. {@link #keep(Duration)} renews a lease for as long as this process needs it:
 *
 * <pre>{@code
 * LeaseClient leases = LeaseClient.over(connection);
 * try (KeptLease lease = leases.keep(Duration.ofSeconds(10))) {
 *   kv.put("workers/7", "10.0.0.7:8080", put -> put.lease(lease.id()));
 *   lease.onNearExpiry(Duration.ofSeconds(2), () -> stopWorking());
 *   work();
 * }
 * }</pre>
 *
 * <p>A time to live must be between one second and 9,000,000,000 seconds. Etcd counts whole
 * seconds, so fractions are rounded up. An id must not be {@link LeaseId#NONE}. Methods throw an
 * {@link IllegalArgumentException} if these rules are broken, and an {@link EtcdException} if the
 * cluster refuses a request or does not respond.
 */
public class LeaseClient {
  private final Calls calls;
  private final Namespace namespace;
  private final AsyncLeaseClient direct; // completes on I/O threads: only for Blocking.await

  LeaseClient(Calls calls, Namespace namespace) {
    this.calls = calls;
    this.namespace = namespace;
    this.direct = new AsyncLeaseClient(calls, namespace);
  }

  /** Returns a client that uses {@code connection} and does not close it. */
  public static LeaseClient over(Connection connection) {
    return new LeaseClient(Calls.over(connection), Namespace.ROOT);
  }

  /** Returns a client over the same connection with other call settings. */
  public LeaseClient with(Consumer<CallSettings.Builder> changes) {
    return with(calls.settings().with(changes));
  }

  /** Returns a client with these call settings in place of all current ones. */
  public LeaseClient with(CallSettings settings) {
    requireNonNull(settings, "settings");
    return new LeaseClient(calls.with(settings), namespace);
  }

  /** Returns a client with the same operations that does not block. */
  public AsyncLeaseClient async() {
    return new AsyncLeaseClient(calls.async(), namespace);
  }

  /**
   * Grants a lease. The client chooses the id, so that a retry after a lost response does not grant
   * a second lease. etcd may grant a lease and still fail the call with {@code NO_SPACE}; the
   * client then revokes it, within the timeout.
   *
   * @param ttl the time to live; the server may grant more
   */
  public LeaseGrant grant(Duration ttl) {
    return Blocking.await(direct.grant(ttl));
  }

  /**
   * Grants a lease with the given id.
   *
   * @param id should be positive, because {@linkplain LeaseId old servers forget other leases}. The
   *     first negative id of a connection is logged as a warning
   * @throws EtcdException with code {@code LEASE_EXIST} if the id is in use. If the {@linkplain
   *     EtcdException#outcome() outcome} is {@code UNKNOWN}, an earlier attempt of this call may
   *     have granted the lease, and its response was lost. With code {@code NO_SPACE} the lease may
   *     exist as well; it is not revoked, because it may be that of another client
   */
  public LeaseGrant grant(Duration ttl, LeaseId id) {
    return Blocking.await(direct.grant(ttl, id));
  }

  /**
   * Revokes a lease, which deletes its keys.
   *
   * @throws EtcdException with code {@code LEASE_NOT_FOUND} if there is no such lease
   */
  public void revoke(LeaseId id) {
    Blocking.await(direct.revoke(id));
  }

  /** Returns the remaining time of a lease without its keys; empty if there is no such lease. */
  public Optional<LeaseTimeToLive> timeToLive(LeaseId id) {
    return Blocking.await(direct.timeToLive(id));
  }

  /** Returns the remaining time and the keys of a lease; empty if there is no such lease. */
  public Optional<LeaseTimeToLive> timeToLiveWithKeys(LeaseId id) {
    return Blocking.await(direct.timeToLiveWithKeys(id));
  }

  /** Lists all leases that the responding member knows. That member may be behind the leader. */
  public List<LeaseId> list() {
    return Blocking.await(direct.list());
  }

  /**
   * Renews a lease once, so that its time to live starts again.
   *
   * @throws EtcdException with code {@code LEASE_NOT_FOUND} if there is no such lease
   */
  public LeaseGrant keepAliveOnce(LeaseId id) {
    return Blocking.await(direct.keepAliveOnce(id));
  }

  /**
   * Grants a lease and renews it until the returned handle is closed or the lease is lost. Closing
   * the handle revokes the lease.
   *
   * <p>Renewals are sent within a third of the time to live; earlier if less than 750 ms would
   * remain until the lease is at risk. All leases of a connection share one stream at the leader.
   * If the stream breaks, or a response takes longer than another third, the client opens a stream
   * to another endpoint. So several endpoints are tried before the lease expires.
   *
   * <p>If the grant takes more than half of the time to live, as during an outage, this call also
   * waits for the first renewal, within its timeout.
   *
   * <p>If this call is interrupted, or fails with an {@linkplain EtcdException#outcome() outcome}
   * of {@code UNKNOWN}, the server may have granted a lease. That lease is not renewed, so it
   * expires.
   *
   * @param ttl the time to live; the server may grant more
   */
  public KeptLease keep(Duration ttl) {
    return Blocking.await(direct.keep(ttl));
  }

  /**
   * Renews an existing lease, now and until the returned handle is closed or the lease is lost.
   * Closing the handle stops the renewals but does not revoke the lease.
   *
   * <p>If this call fails, the lease is not renewed. So with {@code waitForReady}, its timeout
   * starts again when the first renewal is sent, and with each response to an earlier call of this
   * method.
   *
   * @throws EtcdException with code {@code LEASE_NOT_FOUND} if there is no such lease
   */
  public KeptLease keep(LeaseId id) {
    return Blocking.await(direct.keep(id));
  }

  /**
   * Grants a lease and renews it as {@link #keep(Duration)} does. When the lease is lost, grants it
   * again under the same id and puts the keys that were bound to it. Retries until the handle is
   * closed, with a backoff of 20 ms to 1 s.
   *
   * @param ttl the time to live; the server may grant more
   */
  public SelfHealingLease selfHealing(Duration ttl) {
    return Blocking.await(direct.selfHealing(ttl));
  }

  /**
   * Returns the status of all leases that the connection keeps alive, for monitoring. That includes
   * those of sessions, locks, elections and groups. A lease is listed once, however many handles it
   * has, until the last one is closed or the lease is lost for good. Makes no call and does not
   * block.
   *
   * @return an immutable snapshot
   */
  public List<KeptLeaseStatus> keptLeases() {
    return LeaseRegistry.of(calls).listDistinct();
  }

  /** Returns a client for the keys under {@code prefix}; see {@link #namespace(Bytes)}. */
  public LeaseClient namespace(String prefix) {
    return namespace(Bytes.utf8(requireNonNull(prefix, "prefix")));
  }

  /**
   * Returns a client whose keys are relative to {@code prefix}. This applies to the keys that are
   * bound to a {@link SelfHealingLease} and to those that {@link #timeToLiveWithKeys} returns,
   * which leaves out all others. Calling this on a namespace appends the prefix to its own.
   *
   * <p>Leases do not belong to a namespace: {@link #list} returns all of them, and revoking a lease
   * deletes its keys in every namespace.
   *
   * @param prefix at least one byte; use the same as for the key-value client
   */
  public LeaseClient namespace(Bytes prefix) {
    requireNonNull(prefix, "prefix");
    return new LeaseClient(calls, namespace.nested(prefix));
  }

  /**
   * Checks a time to live without a call, so that a wrong setting is refused before the first lease
   * is needed.
   *
   * @throws IllegalArgumentException unless it is from one second to 2,500,000 hours, the limit of
   *     etcd
   */
  public static void checkTtl(Duration ttl) {
    Ttls.check(ttl);
  }

  @Override
  public String toString() {
    return "LeaseClient[namespace=" + namespace + ", settings=" + calls.settings() + "]";
  }
}
