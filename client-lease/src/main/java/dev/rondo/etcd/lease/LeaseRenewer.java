package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.OutageWait;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.StreamReopener;
import dev.rondo.etcd.balancer.internal.time.TaskLoop;
import dev.rondo.etcd.lease.stream.RenewalStream;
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
 * Renews all leases of one connection.
 *
 * <p>They share their streams, except for those that may end or block it: a lease that this user
 * may not renew, or that has expired, which etcd answers only once it has revoked it. These share
 * others until a server has confirmed them. So a lease that cannot be renewed does not take the
 * others with it.
 *
 * <p>All state is confined to a {@link TaskLoop}.
 */
final class LeaseRenewer implements AutoCloseable {
  private final Calls calls;
  private final TaskLoop tasks;
  private final OutageWait revocationWait;
  private volatile boolean isClosed;

  // Used by tasks only.
  private final Map<LeaseId, Set<RenewedLease>> leases = new LinkedHashMap<>(); // all their handles
  private final Set<LeaseId> separated = new HashSet<>(); // those that may end or block a stream
  private final RenewalStreams sharedStreams;
  private final RenewalStreams separateStreams;
  private @Nullable FirstResponse lastFirstResponse;

  /** When the wait for the first response of a lease began, and when it ended. */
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

  /** Finds out at once which leases a restored store still has. */
  private void renewAll() {
    leases.values().stream().flatMap(Set::stream).toList().forEach(RenewedLease::renewUnlessDue);
  }

  Calls calls() {
    return calls;
  }

  TaskLoop tasks() {
    return tasks;
  }

  /** Returns an executor of the connection itself, whose tasks may block. */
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
   * Adds up to a tenth to a delay, so that renewals of leases that were granted together spread.
   *
   * @param limit the delay beyond which nothing is added
   */
  long spread(long delay, long limit) {
    long room = Math.min(delay / 10, Math.max(0, limit - delay));
    return delay + (long) (room * calls.scheduler().random().nextDouble());
  }

  /** Starts to renew a lease. To be called by a task. */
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

  /** Stops renewing a lease for this handle. To be called by a task. */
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

  /** Sends another renewal of a lease whose last one was not answered yet. */
  void sendAgain(LeaseId id) {
    streams(id).sendAgain(id);
  }

  /** Handles a renewal that was not confirmed in time. */
  void renewalTimedOut(RenewedLease lease) {
    streams(lease.id()).timedOut(lease);
  }

  /** Returns the handles on a lease; none if all were removed since the request was sent. */
  List<RenewedLease> handles(LeaseId id) {
    return List.copyOf(leases.getOrDefault(id, Set.of()));
  }

  /**
   * Renews a lease apart from now on, until a server confirms it. Returns false if it already is,
   * or if there is no lease to protect from it.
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
   * Returns for how long a lease without a response has made no progress. It makes progress when
   * its first renewal is sent, and when an earlier one is answered, because etcd answers in order.
   */
  Duration stalledFor(RenewedLease lease) {
    long requestedAt = lease.known().confirmedAt();
    long stalled = now() - Objects.requireNonNullElse(lease.firstSentAt(), requestedAt);
    if (lastFirstResponse != null && requestedAt - lastFirstResponse.requestedAt() >= 0) {
      stalled = Math.min(stalled, now() - lastFirstResponse.receivedAt());
    }
    return Duration.ofNanos(stalled);
  }

  /** Called when the connection closes. Revokes nothing: the leases expire by themselves. */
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
