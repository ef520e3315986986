package dev.rondo.etcd.lease;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.balancer.internal.Ttls;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The blocking client for etcd leases: it grants and revokes leases, and keeps them alive. Get an
 * instance from {@code etcd.leases()} or {@link #over}. Thread-safe.
 *
 * <p>A lease makes keys temporary. It has a TTL (time to live), which is how long the lease lasts
 * without a renewal. When the lease expires or is revoked, etcd deletes the keys that are attached
 * to it. {@link #keep(Duration)} grants a lease and renews it in the background until you close it:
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
 * <p>Choose a method by what you need:
 *
 * <ul>
 *   <li>{@link #keep(Duration)} is for keys that must disappear when this process ends. If the
 *       lease expires or is revoked, it stays lost.
 *   <li>{@link #selfHealing} is for keys that must also come back after an outage.
 *   <li>{@link #keep(LeaseId)} keeps alive a lease that was granted elsewhere.
 *   <li>{@link #grant(Duration)}, {@link #keepAliveOnce} and {@link #revoke} are for leases that
 *       you manage yourself.
 * </ul>
 *
 * <p>A TTL must be between 1 s and 9,000,000,000 s. It is rounded up to whole seconds, because etcd
 * does not support fractions. A lease ID must not be {@link LeaseId#NONE}. Methods throw an {@link
 * IllegalArgumentException} if an argument breaks these rules, and an {@link EtcdException} if etcd
 * rejects the request or does not respond in time.
 */
public class LeaseClient {
  private final Calls calls;
  private final Namespace namespace;
  private final AsyncLeaseClient direct; // completes on I/O threads; only for Blocking.await

  LeaseClient(Calls calls, Namespace namespace) {
    this.calls = calls;
    this.namespace = namespace;
    this.direct = new AsyncLeaseClient(calls, namespace);
  }

  /**
   * Returns a lease client that sends its calls over {@code connection}. You remain responsible for
   * closing the connection.
   */
  public static LeaseClient over(Connection connection) {
    return new LeaseClient(Calls.over(connection), Namespace.ROOT);
  }

  /**
   * Returns a client over the same connection with changed call settings, such as another timeout.
   * Settings that {@code changes} does not touch keep their current values. This client is not
   * modified.
   */
  public LeaseClient with(Consumer<CallSettings.Builder> changes) {
    return with(calls.settings().with(changes));
  }

  /**
   * Returns a client over the same connection whose call settings are replaced entirely by {@code
   * settings}. This client is not modified.
   */
  public LeaseClient with(CallSettings settings) {
    requireNonNull(settings, "settings");
    return new LeaseClient(calls.with(settings), namespace);
  }

  /**
   * Returns an asynchronous client with the same connection, namespace and call settings. Its
   * methods return futures instead of blocking.
   */
  public AsyncLeaseClient async() {
    return new AsyncLeaseClient(calls.async(), namespace);
  }

  /**
   * Grants a lease. The client does not renew it, so the lease expires after its TTL unless you
   * renew it yourself. For automatic renewals, use {@link #keep(Duration)}.
   *
   * <p>The client chooses a random lease ID, so that a retry after a lost response cannot grant a
   * second lease. If etcd is out of space, it may grant the lease and still fail the call with
   * {@code NO_SPACE}. The client then revokes the lease, within the call's timeout.
   *
   * @param ttl the requested TTL; etcd may grant a longer one
   */
  public LeaseGrant grant(Duration ttl) {
    return Blocking.await(direct.grant(ttl));
  }

  /**
   * Grants a lease with an ID that you choose. The client does not renew the lease.
   *
   * <p>If etcd is out of space, it may grant the lease and still fail the call with {@code
   * NO_SPACE}. Unlike {@link #grant(Duration)}, this method does not revoke the lease after a
   * failure, because a lease with this ID may belong to another client.
   *
   * @param ttl the requested TTL; etcd may grant a longer one
   * @param id the lease ID. It should be positive, because old etcd versions forget a lease with a
   *     negative ID when a member restarts; see {@link LeaseId}. The client logs a warning for the
   *     first negative ID on each connection
   * @throws EtcdException with code {@code LEASE_EXIST} if the ID is already in use. If the
   *     exception's {@linkplain EtcdException#outcome() outcome} is {@code UNKNOWN}, the existing
   *     lease may have been granted by an earlier attempt of this call whose response was lost
   */
  public LeaseGrant grant(Duration ttl, LeaseId id) {
    return Blocking.await(direct.grant(ttl, id));
  }

  /**
   * Revokes a lease, which deletes all keys that are attached to it.
   *
   * @throws EtcdException with code {@code LEASE_NOT_FOUND} if the lease does not exist
   */
  public void revoke(LeaseId id) {
    Blocking.await(direct.revoke(id));
  }

  /**
   * Returns the remaining TTL of a lease, or an empty optional if the lease does not exist. The
   * result does not list the lease's keys; use {@link #timeToLiveWithKeys} for that.
   */
  public Optional<LeaseTimeToLive> timeToLive(LeaseId id) {
    return Blocking.await(direct.timeToLive(id));
  }

  /**
   * Returns the remaining TTL of a lease and the keys that are attached to it, or an empty optional
   * if the lease does not exist.
   */
  public Optional<LeaseTimeToLive> timeToLiveWithKeys(LeaseId id) {
    return Blocking.await(direct.timeToLiveWithKeys(id));
  }

  /**
   * Returns the IDs of all leases in the cluster, including those of other clients. The list comes
   * from the responding member's own data, so it may be out of date if that member lags behind the
   * leader.
   */
  public List<LeaseId> list() {
    return Blocking.await(direct.list());
  }

  /**
   * Renews a lease once, which resets its remaining time to the full TTL.
   *
   * @throws EtcdException with code {@code LEASE_NOT_FOUND} if the lease does not exist
   */
  public LeaseGrant keepAliveOnce(LeaseId id) {
    return Blocking.await(direct.keepAliveOnce(id));
  }

  /**
   * Grants a lease and keeps it alive in the background, until you close the returned handle or the
   * lease is lost (it expires, or somebody else revokes it). Closing the handle revokes the lease.
   *
   * <p>The client normally sends a renewal after a quarter to a third of the TTL has passed, for
   * example about every 3 s for a TTL of 10 s. All leases of a connection normally share one gRPC
   * stream to the etcd leader. If the stream breaks, or a response takes longer than a third of the
   * TTL, the client fails over to another endpoint. It can therefore try several endpoints before
   * the lease expires.
   *
   * <p>The client counts the TTL from the moment it requested the lease, so after a slow grant the
   * lease would seem about to expire. If the grant takes more than half of the TTL, for example
   * during an outage, this call therefore also waits for the first renewal. If that renewal fails
   * or the call's timeout expires first, the call still returns the handle.
   *
   * <p>If this call is interrupted, or fails with the {@linkplain EtcdException#outcome() outcome}
   * {@code UNKNOWN}, etcd may have granted a lease anyway. Nobody renews that lease, so it expires
   * by itself.
   *
   * @param ttl the requested TTL; etcd may grant a longer one
   */
  public KeptLease keep(Duration ttl) {
    return Blocking.await(direct.keep(ttl));
  }

  /**
   * Keeps an existing lease alive, until you close the returned handle or the lease is lost. This
   * call renews the lease immediately, and returns when etcd has confirmed that renewal. Closing
   * the handle stops the renewals, but does not revoke the lease.
   *
   * <p>If this call fails or times out, the client does not keep renewing the lease, so the lease
   * may expire.
   *
   * <p>If you call this method for many leases at once, their renewals queue up on one stream. The
   * call does not time out while that queue is moving, so it can take longer than the call timeout.
   * The timeout restarts whenever etcd answers an earlier {@code keep(id)} call on this connection.
   * It also restarts when this lease's first renewal is sent.
   *
   * <p>If you turn off the call setting {@code waitForReady}, the first renewal bypasses that
   * queue, because a renewal on the stream cannot fail fast during an outage. It is sent as a
   * separate call, whose timeout does not restart.
   *
   * @throws EtcdException with code {@code LEASE_NOT_FOUND} if the lease does not exist
   */
  public KeptLease keep(LeaseId id) {
    return Blocking.await(direct.keep(id));
  }

  /**
   * Grants a lease that comes back after it has expired or been revoked. The client keeps the lease
   * alive as {@link #keep(Duration)} does. If the lease is lost, the client grants it again with
   * the same ID, and rewrites the keys that you have added with {@link
   * SelfHealingLease#bind(String, String) bind}. The client retries this until you close the
   * handle, with a backoff of 20 ms to 1 s.
   *
   * @param ttl the requested TTL; etcd may grant a longer one
   */
  public SelfHealingLease selfHealing(Duration ttl) {
    return Blocking.await(direct.selfHealing(ttl));
  }

  /**
   * Returns the status of every lease that this connection keeps alive, for monitoring. This
   * includes the leases behind sessions, locks, leader elections and groups. Each lease is listed
   * once, even if it has several handles. It stays in the list until its last handle is closed or
   * it is permanently lost. This method sends no request and does not block.
   *
   * @return an immutable snapshot
   */
  public List<KeptLeaseStatus> keptLeases() {
    return LeaseRegistry.of(calls).listDistinct();
  }

  /**
   * Returns a client whose keys are relative to {@code prefix}, encoded as UTF-8; see {@link
   * #namespace(Bytes)}.
   *
   * @throws IllegalArgumentException if the prefix is empty, or ends with a letter or a digit. End
   *     it with a separator such as {@code /}.
   */
  public LeaseClient namespace(String prefix) {
    return namespace(Namespace.checkedPrefix(prefix));
  }

  /**
   * Returns a client whose keys are relative to {@code prefix}. The client adds the prefix to the
   * keys that you bind to a {@link SelfHealingLease}. {@link #timeToLiveWithKeys} returns only the
   * keys under the prefix, with the prefix removed. If this client already has a namespace, {@code
   * prefix} is appended to the existing prefix.
   *
   * <p>Leases themselves do not belong to a namespace: {@link #list} returns all leases, and
   * revoking a lease deletes its keys in every namespace.
   *
   * @param prefix must not be empty; use the same prefix as for your key-value client
   */
  public LeaseClient namespace(Bytes prefix) {
    requireNonNull(prefix, "prefix");
    return new LeaseClient(calls, namespace.nested(prefix));
  }

  /**
   * Checks that {@code ttl} is a valid lease TTL, without contacting etcd. Use this to reject an
   * invalid setting at startup, before the first lease is needed.
   *
   * @throws IllegalArgumentException if {@code ttl} is shorter than 1 s, or longer than etcd's
   *     limit of 9,000,000,000 s
   */
  public static void checkTtl(Duration ttl) {
    Ttls.check(ttl);
  }

  @Override
  public String toString() {
    return "LeaseClient[namespace=" + namespace + ", settings=" + calls.settings() + "]";
  }
}
