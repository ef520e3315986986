package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.OutageWait;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.StreamReopener;
import dev.rondo.etcd.balancer.internal.runtime.TaskLoop;
import dev.rondo.etcd.wire.LeaseKeepAliveResponse;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Renews all leases of one connection, and decides which streams each lease uses.
 *
 * <p>Leases normally share their streams. However, a single lease can disturb a stream in two ways.
 * If the etcd user may not renew the lease, etcd ends the stream. If the lease has expired, etcd
 * answers the renewal only after it has revoked the lease, which blocks the renewals behind it. A
 * suspect lease is therefore <em>separated</em>: it moves to a second set of streams until a server
 * has answered one of its renewals. That way, a lease that cannot be renewed does not make the
 * other leases expire.
 *
 * <p>All state is confined to a {@link TaskLoop}.
 */
final class LeaseRenewer implements AutoCloseable {
  private final Calls calls;
  private final TaskLoop tasks;
  private final OutageWait revocationWait;
  private volatile boolean isClosed;

  // Confined to the task loop.
  private final Map<LeaseId, Set<RenewedLease>> leases = new LinkedHashMap<>(); // one per handle
  private final Set<LeaseId> separated = new HashSet<>(); // may end or block a stream
  private final RenewalStreams sharedStreams;
  private final RenewalStreams separateStreams;
  private @Nullable FirstResponse lastFirstResponse;

  /** The start and the end of the wait for the response to a lease's first renewal. */
  private record FirstResponse(long requestedAt, long receivedAt) {}

  LeaseRenewer(Calls calls) {
    this.calls = calls;
    this.tasks = new TaskLoop(calls.scheduler(), this::close);
    this.revocationWait =
        OutageWait.onTimers(
            () -> calls.outage("lease revoke", Duration.ZERO).isPresent(),
            calls.scheduler()::after);
    StreamReopener reopener = new StreamReopener(tasks);
    this.sharedStreams = new RenewalStreams(this, calls, reopener);
    this.separateStreams = new RenewalStreams(this, calls, reopener.withOwnBackoff());
    calls.history().onReplaced(() -> tasks.execute(this::renewAll));
  }

  /**
   * Renews all leases immediately after etcd has been restored from a backup, to find out which of
   * them still exist.
   */
  private void renewAll() {
    leases.values().stream().flatMap(Set::stream).toList().forEach(RenewedLease::renewUnlessDue);
  }

  /**
   * Renews the leases on these streams ahead of schedule, because their member is shutting down. It
   * may be the only member, and a lease with its full TTL has the best chance to outlast a restart.
   * Leases that have just been renewed are skipped, because some proxies send GOAWAY frequently.
   */
  void renewBeforeShutdown(RenewalStreams streams) {
    leases.values().stream()
        .flatMap(Set::stream)
        .filter(lease -> streams(lease.id()) == streams && !lease.wasJustRenewed())
        .toList()
        .forEach(RenewedLease::renewUnlessDue);
  }

  Calls calls() {
    return calls;
  }

  TaskLoop tasks() {
    return tasks;
  }

  /**
   * Returns an executor that uses the connection's own threads instead of the application's. Its
   * tasks may block.
   */
  Executor background() {
    return calls.background().executor();
  }

  LeaseRegistry registry() {
    return LeaseRegistry.of(calls);
  }

  OutageWait revocationWait() {
    return revocationWait;
  }

  long now() {
    return calls.scheduler().nanoTime();
  }

  /** Returns whether the connection was closed, so that no lease is renewed any more. */
  boolean isClosed() {
    return isClosed;
  }

  /**
   * Adds random jitter of up to 10% to a delay, so that leases that were granted together are not
   * all renewed at the same moment.
   *
   * @param limit the jitter never extends the delay beyond this value
   */
  long addJitter(long delay, long limit) {
    long room = Math.min(delay / 10, Math.max(0, limit - delay));
    return delay + (long) (room * calls.scheduler().random().nextDouble());
  }

  /** Starts renewing a lease. Must be called on the task loop. */
  void add(RenewedLease lease) {
    if (isClosed) {
      lease.closed();
      return;
    }
    boolean isNew = !leases.containsKey(lease.id());
    leases.computeIfAbsent(lease.id(), id -> new LinkedHashSet<>()).add(lease);
    if (isNew && lease.mayHaveExpired()) {
      separated.add(lease.id());
    }
    streams(lease.id()).start();
    lease.begin();
  }

  /** Stops renewing a lease on behalf of one of its handles. Must be called on the task loop. */
  void remove(RenewedLease lease) {
    streams(lease.id()).remove(lease);
    Set<RenewedLease> handles = leases.get(lease.id());
    if (handles != null && handles.remove(lease) && handles.isEmpty()) {
      leases.remove(lease.id());
      separated.remove(lease.id());
      endUnused();
    }
  }

  private void endUnused() {
    if (separated.isEmpty()) {
      separateStreams.end("no lease to renew separately");
    }
    if (leases.size() == separated.size()) {
      sharedStreams.end("no lease to renew");
    }
  }

  /** Returns the streams over which a lease is renewed. */
  RenewalStreams streams(LeaseId id) {
    return separated.contains(id) ? separateStreams : sharedStreams;
  }

  /** Sends a renewal as soon as a stream is ready. */
  void send(RenewedLease lease) {
    if (lease.mayHaveExpired()) {
      separate(lease.id());
    }
    streams(lease.id()).send(lease);
  }

  /** Repeats the renewal of a lease whose previous renewal is still unanswered. */
  void sendAgain(LeaseId id) {
    streams(id).sendAgain(id);
  }

  /** Handles a renewal that was not confirmed in time. */
  void renewalTimedOut(RenewedLease lease) {
    streams(lease.id()).timedOut(lease);
  }

  /**
   * Returns one {@link RenewedLease} for each handle of a lease. The list is empty if all handles
   * have been removed, for example while a request was in flight.
   */
  List<RenewedLease> handles(LeaseId id) {
    return List.copyOf(leases.getOrDefault(id, Set.of()));
  }

  /**
   * Moves a lease to the separate streams, until a server answers one of its renewals. Returns
   * false if the lease is already separated or is no longer being renewed, or if the shared streams
   * have no other lease to protect.
   */
  boolean separate(LeaseId id) {
    if (leases.size() - separated.size() < 2 || !leases.containsKey(id) || !separated.add(id)) {
      return false;
    }
    separateStreams.start();
    handles(id).stream().filter(sharedStreams::remove).forEach(separateStreams::send);
    return true;
  }

  boolean isSeparate(LeaseId id) {
    return separated.contains(id);
  }

  /** Handles the response to the renewal that was sent at {@code sentAt}. */
  void answered(LeaseId id, LeaseKeepAliveResponse response, long sentAt, RenewalStream from) {
    String endpoint = from.where();
    long countsFrom = from.countsFrom(sentAt);
    LeaseGrant renewal = AsyncLeaseClient.toGrant(response.getHeader(), id, response.getTTL());
    for (RenewedLease lease : handles(id)) {
      streams(id).remove(lease);
      if (!lease.isConfirmed()) {
        lastFirstResponse = new FirstResponse(lease.known().confirmedAt(), now());
      }
      if (response.getTTL() > 0 && countsFrom != sentAt && lease.isConfirmed()) {
        lease.renewedInDoubt(renewal, countsFrom, endpoint);
      } else if (response.getTTL() > 0) {
        lease.renewed(renewal, sentAt, endpoint);
      } else if (lease.lost(endpoint, sentAt)) {
        remove(lease);
      }
    }
    sharedStreams.forgetLate(id);
    separateStreams.forgetLate(id);
    if (separated.remove(id)) {
      sharedStreams.start();
      endUnused();
    }
  }

  /**
   * Returns for how long the first renewal of a lease has made no progress. Two events count as
   * progress: the renewal is sent, or the first renewal of an earlier lease is answered. The second
   * counts because etcd answers in order, so the queue is moving.
   */
  Duration stalledFor(RenewedLease lease) {
    long requestedAt = lease.known().confirmedAt();
    long stalled = now() - Objects.requireNonNullElse(lease.firstSentAt(), requestedAt);
    if (lastFirstResponse != null && requestedAt - lastFirstResponse.requestedAt() >= 0) {
      stalled = Math.min(stalled, now() - lastFirstResponse.receivedAt());
    }
    return Duration.ofNanos(stalled);
  }

  /**
   * Stops all renewals when the connection closes. The leases are not revoked, and expire by
   * themselves.
   */
  @Override
  public void close() {
    isClosed = true;
    tasks.executeInline(this::shutDown);
  }

  private void shutDown() {
    sharedStreams.end("the connection was closed");
    separateStreams.end("the connection was closed");
    leases.values().forEach(handles -> handles.forEach(RenewedLease::closed));
    leases.clear();
    separated.clear();
  }
}
