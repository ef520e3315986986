package dev.rondo.etcd.lease;

import static dev.rondo.etcd.balancer.internal.FailureCodes.hasCode;
import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.api.internal.Ttls;
import dev.rondo.etcd.api.internal.units.DurationText;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.MalformedResponse;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.Operations;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.SharedDeadline;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.balancer.internal.time.Durations;
import dev.rondo.etcd.balancer.internal.time.TaskLoop;
import dev.rondo.etcd.lease.single.SingleRenewal;
import dev.rondo.etcd.wire.LeaseGrantRequest;
import dev.rondo.etcd.wire.LeaseLeasesRequest;
import dev.rondo.etcd.wire.LeaseRevokeRequest;
import dev.rondo.etcd.wire.LeaseTimeToLiveRequest;
import dev.rondo.etcd.wire.LeaseTimeToLiveResponse;
import dev.rondo.etcd.wire.ResponseHeader;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The operations of {@link LeaseClient} without blocking. Safe for use by many threads.
 *
 * <p>Invalid arguments cause an exception immediately; all other failures complete the future.
 * Futures complete on the connection's executor. Cancelling or completing a future, as {@code
 * orTimeout} does, cancels its call, and revokes a lease whose id the caller would not learn.
 */
public class AsyncLeaseClient {
  private static final Duration LATE_GRANT = Duration.ofSeconds(1);
  private static final String GRANT = "lease grant";
  private static final String REVOKE = "lease revoke";
  private static final String KEEP = "lease keep";
  private static final String KEEP_ALIVE = Rpcs.Lease.KEEP_ALIVE.operation();

  private final Calls calls;
  private final Namespace namespace;

  AsyncLeaseClient(Calls calls, Namespace namespace) {
    this.calls = calls;
    this.namespace = namespace;
  }

  /** See {@link LeaseClient#with(Consumer)}. */
  public AsyncLeaseClient with(Consumer<CallSettings.Builder> changes) {
    return with(calls.settings().with(changes));
  }

  /** Returns a client with these call settings in place of all current ones. */
  public AsyncLeaseClient with(CallSettings settings) {
    requireNonNull(settings, "settings");
    return new AsyncLeaseClient(calls.with(settings), namespace);
  }

  /** See {@link LeaseClient#grant(Duration)}. */
  public CompletableFuture<LeaseGrant> grant(Duration ttl) {
    requireNonNull(ttl, "ttl");
    return observe(GRANT, steps -> steps.grantNew(ttl));
  }

  /** Starts an operation that observers see as one call; see {@link Calls#observe}. */
  private <T> CompletableFuture<T> observe(
      String operation, Function<AsyncLeaseClient, CompletableFuture<T>> start) {
    return calls.observe(operation, steps -> start.apply(new AsyncLeaseClient(steps, namespace)));
  }

  private CompletableFuture<LeaseGrant> grantNew(Duration ttl) {
    // The client chooses the id, because if the server did and its response was lost, a lease with
    // an unknown id would remain.
    LeaseId id = LeaseId.of(calls.scheduler().uniqueId());
    SharedDeadline deadline = new SharedDeadline(calls, GRANT);
    CompletableFuture<LeaseGrant> granted = grant(ttl, id);
    OperationFuture<LeaseGrant> whole =
        Operations.chain(
            GRANT,
            granted,
            (grant, failure) -> {
              if (mayHaveBeenDone(failure, Code.NO_SPACE)) {
                return Operations.chain(
                    GRANT, within(deadline).revoke(id), (none, ignored) -> granted);
              }
              // Nobody else has this id, so an earlier attempt has granted the lease. That may have
              // been a proxy's, of which the client knows nothing.
              return hasCode(failure, Code.LEASE_EXIST) ? renewGranted(id, deadline) : granted;
            });
    whole.onAbandoned(() -> revokeAbandoned(id, ttl));
    return whole;
  }

  /**
   * The revocation may overtake the cancelled grant, so it is repeated once if it finds nothing.
   */
  private void revokeAbandoned(LeaseId id, Duration ttl) {
    var unused =
        revokeClosed(id, ttl)
            .whenComplete(
                (none, failure) -> {
                  if (hasCode(failure, Code.LEASE_NOT_FOUND)) {
                    TaskLoop tasks = renewer().tasks();
                    tasks.execute(() -> tasks.after(LATE_GRANT, () -> revokeAgain(id, ttl)));
                  }
                });
  }

  private void revokeAgain(LeaseId id, Duration ttl) {
    var unused = revokeClosed(id, ttl); // if it fails, the lease expires
  }

  private AsyncLeaseClient within(SharedDeadline deadline) {
    return new AsyncLeaseClient(deadline.calls(), namespace);
  }

  /**
   * Renews a lease that was granted by an attempt whose response was lost, to learn its time to
   * live.
   */
  private CompletableFuture<LeaseGrant> renewGranted(LeaseId id, SharedDeadline deadline) {
    CompletableFuture<LeaseGrant> renewed = within(deadline).keepAliveOnce(id);
    return Operations.chain(
        GRANT,
        renewed,
        (grant, failure) -> {
          if (failure instanceof EtcdException known) {
            throw EtcdException.of(
                known.code(),
                WriteOutcome.UNKNOWN,
                GRANT,
                "the lease was granted, but its TTL is unknown because the response was lost and"
                    + " a renewal failed; the lease expires by itself, so grant a new one",
                known);
          }
          return renewed;
        });
  }

  /** See {@link LeaseClient#grant(Duration, LeaseId)}. */
  public CompletableFuture<LeaseGrant> grant(Duration ttl, LeaseId id) {
    requireNonNull(ttl, "ttl");
    requireNonNull(id, "id");
    if (id.value() < 0) {
      calls.shared(NegativeIdWarning.class, NegativeIdWarning::new).logOnce(id);
    }
    return calls.call(
        Rpcs.Lease.GRANT,
        LeaseGrantRequest.newBuilder().setID(checked(id)).setTTL(Ttls.seconds(ttl)).build(),
        answer -> {
          if (answer.getID() != id.value() || answer.getTTL() < 1) {
            LeaseId other = LeaseId.of(answer.getID());
            throw MalformedResponse.exception(
                GRANT,
                "the client requested lease "
                    + id
                    + ", but the server returned lease "
                    + other
                    + " with a TTL of "
                    + answer.getTTL()
                    + " s; check the server and any proxy in front of it");
          }
          return toGrant(answer.getHeader(), id, answer.getTTL());
        });
  }

  /** See {@link LeaseClient#revoke}. */
  public CompletableFuture<Void> revoke(LeaseId id) {
    requireNonNull(id, "id");
    return observe(REVOKE, steps -> steps.sendRevoke(id));
  }

  private CompletableFuture<Void> sendRevoke(LeaseId id) {
    CompletableFuture<Void> revoked =
        calls.call(
            Rpcs.Lease.REVOKE,
            LeaseRevokeRequest.newBuilder().setID(checked(id)).build(),
            answer -> null);
    return Operations.chain(
        REVOKE,
        revoked,
        (nothing, failure) ->
            mayHaveBeenDone(failure, Code.LEASE_NOT_FOUND)
                ? CompletableFuture.completedFuture(null)
                : revoked);
  }

  /** See {@link LeaseClient#timeToLive}. */
  public CompletableFuture<Optional<LeaseTimeToLive>> timeToLive(LeaseId id) {
    requireNonNull(id, "id");
    return timeToLive(id, false);
  }

  /** See {@link LeaseClient#timeToLiveWithKeys}. */
  public CompletableFuture<Optional<LeaseTimeToLive>> timeToLiveWithKeys(LeaseId id) {
    requireNonNull(id, "id");
    return timeToLive(id, true);
  }

  private CompletableFuture<Optional<LeaseTimeToLive>> timeToLive(LeaseId id, boolean keys) {
    return calls.call(
        Rpcs.Lease.TIME_TO_LIVE,
        LeaseTimeToLiveRequest.newBuilder().setID(checked(id)).setKeys(keys).build(),
        answer -> found(id, answer));
  }

  /**
   * For a lease that does not exist, etcd returns a time to live of -1 and no granted time. If only
   * the time to live is 0 or less, the lease has expired but is not deleted yet.
   */
  private Optional<LeaseTimeToLive> found(LeaseId id, LeaseTimeToLiveResponse answer) {
    if (answer.getTTL() < 0 && answer.getGrantedTTL() <= 0) {
      return Optional.empty();
    }
    return Optional.of(
        new LeaseTimeToLive(
            Wire.header(answer.getHeader()),
            id,
            Duration.ofSeconds(Math.max(0, answer.getTTL())),
            Duration.ofSeconds(answer.getGrantedTTL()),
            answer.getKeysList().stream()
                .map(Wire::bytes)
                .filter(namespace::contains)
                .map(key -> namespace.removePrefix(key, "lease time to live"))
                .toList()));
  }

  /** See {@link LeaseClient#list}. */
  public CompletableFuture<List<LeaseId>> list() {
    return calls.call(
        Rpcs.Lease.LIST,
        LeaseLeasesRequest.getDefaultInstance(),
        answer -> answer.getLeasesList().stream().map(lease -> LeaseId.of(lease.getID())).toList());
  }

  /** See {@link LeaseClient#keepAliveOnce}. */
  public CompletableFuture<LeaseGrant> keepAliveOnce(LeaseId id) {
    requireNonNull(id, "id");
    checked(id);
    return observe(KEEP_ALIVE, steps -> steps.renew(id));
  }

  private CompletableFuture<LeaseGrant> renew(LeaseId id) {
    return Operations.map(
        KEEP_ALIVE,
        SingleRenewal.send(calls, id.value()),
        answer -> toGrant(answer.getHeader(), id, answer.getTTL()));
  }

  /**
   * See {@link LeaseClient#keep(Duration)}. To close the handle without blocking, use {@link
   * KeptLease#closeAsync}.
   */
  public CompletableFuture<KeptLease> keep(Duration ttl) {
    requireNonNull(ttl, "ttl");
    return keepNew(ttl, grant -> revokeClosed(grant.id(), grant.ttl()), AsyncLeaseClient::started);
  }

  /**
   * Grants a lease, keeps it, and waits until it has time left. See {@link #open} for the
   * functions.
   */
  private <H extends LeaseHandle> CompletableFuture<H> keepNew(
      Duration ttl,
      Function<LeaseGrant, CompletableFuture<?>> revoke,
      Function<KeptLeaseHandle, H> start) {
    return observe(
        KEEP,
        steps -> {
          SharedDeadline deadline = new SharedDeadline(steps.calls, KEEP);
          CompletableFuture<Started<H>> started =
              open(
                  () -> within(deadline).grant(ttl),
                  revoke,
                  lease -> new Started<>(start.apply(lease), lease.confirmation()),
                  Started::abandon);
          OperationFuture<H> kept =
              Operations.thenCall(KEEP, started, lease -> steps.withTimeLeft(lease, deadline));
          kept.onAbandoned(
              () -> {
                var unused = started.thenAccept(Started::abandon);
              });
          return kept;
        });
  }

  /**
   * Keeps the lease that a request grants or renews.
   *
   * @param revoke is called when the handle is closed
   * @param start starts the renewals, and returns the result
   * @param abandon is called with the result if the caller has given up
   */
  private <T> CompletableFuture<T> open(
      Supplier<CompletableFuture<LeaseGrant>> request,
      Function<LeaseGrant, CompletableFuture<?>> revoke,
      Function<KeptLeaseHandle, T> start,
      Consumer<T> abandon) {
    long requestedAt = calls.scheduler().nanoTime();
    return Operations.open(
        KEEP,
        request.get(),
        grant ->
            start.apply(
                new KeptLeaseHandle(
                    renewer(), grant, requestedAt, () -> revoke.apply(grant), calls.executor())),
        abandon);
  }

  /** A handle whose renewals have begun, and which its caller does not have yet. */
  private record Started<H extends LeaseHandle>(H handle, CompletableFuture<Void> confirmation) {
    void abandon() {
      var unused = handle.closeAsync();
    }
  }

  /**
   * A lease counts from its request, so one that has waited for a connection seems about to expire.
   * It is handed over after its first renewal, or as it is if that fails or takes too long.
   */
  private <H extends LeaseHandle> CompletableFuture<H> withTimeLeft(
      Started<H> lease, SharedDeadline deadline) {
    if (lease.confirmation().isDone()) {
      return CompletableFuture.completedFuture(lease.handle());
    }
    OperationFuture<H> renewed =
        new OperationFuture<>(KEEP, WriteOutcome.UNKNOWN, calls.scheduler(), calls.completion());
    Runnable handOver = () -> renewed.end(lease.handle(), null);
    var unused = lease.confirmation().whenComplete((none, failure) -> handOver.run());
    deadline.unlessDone(renewed, handOver);
    return renewed;
  }

  /** See {@link LeaseClient#keep(LeaseId)}. */
  public CompletableFuture<KeptLease> keep(LeaseId id) {
    requireNonNull(id, "id");
    checked(id);
    return observe(KEEP, steps -> steps.keepExisting(id));
  }

  private CompletableFuture<KeptLease> keepExisting(LeaseId id) {
    if (!calls.settings().isWaitForReady()) { // as only calls do, but not streams
      return keepWithoutRevoking(() -> keepAliveOnce(id));
    }
    LeaseRenewer renewer = renewer();
    KeptLeaseHandle lease = KeptLeaseHandle.existing(renewer, id, calls.executor());
    OperationFuture<KeptLease> kept =
        new OperationFuture<>(KEEP, WriteOutcome.UNKNOWN, calls.scheduler(), calls.completion());
    CompletableFuture<KeptLease> secondTry = new CompletableFuture<>();
    kept.onAbandoned(
        () -> {
          lease.release();
          var unused = secondTry.thenAccept(KeptLease::release);
        });
    var unused =
        lease
            .confirmation()
            .whenComplete(
                (none, failure) -> {
                  if (failure != null) {
                    lease.release();
                  }
                  if (hasCode(failure, Code.LEASE_NOT_FOUND)) {
                    keepIfFoundAfterAll(id, kept, secondTry::complete);
                  } else {
                    kept.end(lease, failure);
                  }
                });
    Duration timeout = calls.settings().timeout();
    renewer.tasks().execute(() -> startDeadline(kept, lease, timeout)); // before the wait can end
    lease.start();
    return kept;
  }

  /** The stream may be at a deposed leader, which only a {@link SingleRenewal} finds out. */
  private void keepIfFoundAfterAll(
      LeaseId id, OperationFuture<KeptLease> kept, Consumer<KeptLease> onFound) {
    CompletableFuture<KeptLease> found = kept.step(keepWithoutRevoking(() -> renew(id)));
    var unused = found.thenAccept(onFound);
    var unusedEnd = found.whenComplete(kept::end);
  }

  /** Giving up would let the lease expire, so the wait goes on while it makes progress. */
  private void startDeadline(OperationFuture<?> kept, KeptLeaseHandle lease, Duration wait) {
    kept.startDeadline(
        renewer().tasks(),
        wait,
        () -> {
          Duration timeout = calls.settings().timeout();
          Duration stalled = lease.stalledFor();
          if (stalled.compareTo(timeout) < 0) {
            startDeadline(kept, lease, timeout.minus(stalled));
          } else {
            lease.confirmation().completeExceptionally(unconfirmed(lease, timeout));
          }
        });
  }

  private EtcdException unconfirmed(KeptLease lease, Duration timeout) {
    String detail = "no response within " + DurationText.of(timeout);
    EtcdException last = lease.status().reason().orElse(null);
    return calls
        .outage(KEEP, timeout)
        .orElseGet(() -> calls.timedOut(KEEP, WriteOutcome.UNKNOWN, detail, last));
  }

  /**
   * Grants a lease under the id of one that was lost, and keeps it. Does not wait for its first
   * renewal, because the owner has to hear what that brings.
   */
  CompletableFuture<KeptLease> keepAgain(LeaseId id, Duration ttl) {
    CompletableFuture<KeptLease> granted = keepWithoutRevoking(() -> grant(ttl, id));
    // If the lease exists, an earlier attempt has granted it, or a copy of this process that has
    // shared it all along.
    return Operations.chain(
        KEEP, granted, (lease, failure) -> hasCode(failure, Code.LEASE_EXIST) ? keep(id) : granted);
  }

  private CompletableFuture<KeptLease> keepWithoutRevoking(
      Supplier<CompletableFuture<LeaseGrant>> request) {
    return open(
        request, AsyncLeaseClient::revokeNothing, AsyncLeaseClient::started, KeptLease::release);
  }

  private static KeptLease started(KeptLeaseHandle lease) {
    lease.start();
    return lease;
  }

  /** See {@link LeaseClient#selfHealing}. */
  public CompletableFuture<SelfHealingLease> selfHealing(Duration ttl) {
    requireNonNull(ttl, "ttl");
    return keepNew(ttl, AsyncLeaseClient::revokeNothing, first -> startedHealing(first, ttl));
  }

  private SelfHealingLease startedHealing(KeptLeaseHandle first, Duration ttl) {
    RegrantingLease lease = new RegrantingLease(calls, namespace, background(), ttl, first);
    lease.start();
    return lease;
  }

  LeaseRenewer renewer() {
    return calls.shared(LeaseRenewer.class, () -> new LeaseRenewer(calls));
  }

  /** Replaces the revocation of a lease that must not be revoked when its handle is closed. */
  private static CompletableFuture<?> revokeNothing(LeaseGrant grant) {
    return CompletableFuture.completedFuture(null);
  }

  /** Revokes the lease of a closed handle. Gives up when the lease has expired by itself. */
  CompletableFuture<Void> revokeClosed(LeaseId id, Duration ttl) {
    Duration timeout = calls.settings().timeout();
    return background().with(call -> call.timeout(Durations.min(ttl, timeout))).revoke(id);
  }

  /** Returns a client for calls that handles make in the background. */
  private AsyncLeaseClient background() {
    return new AsyncLeaseClient(calls.background(), namespace);
  }

  /** See {@link LeaseClient#namespace(String)}. */
  public AsyncLeaseClient namespace(String prefix) {
    return namespace(Bytes.utf8(requireNonNull(prefix, "prefix")));
  }

  /** See {@link LeaseClient#namespace(Bytes)}. */
  public AsyncLeaseClient namespace(Bytes prefix) {
    requireNonNull(prefix, "prefix");
    return new AsyncLeaseClient(calls, namespace.nested(prefix));
  }

  /** Converts the response to a grant or a renewal. */
  static LeaseGrant toGrant(ResponseHeader header, LeaseId id, long seconds) {
    Duration ttl = Duration.ofSeconds(Math.min(seconds, Ttls.MAX.toSeconds()));
    return new LeaseGrant(Wire.header(header), id, ttl);
  }

  private static long checked(LeaseId id) {
    if (id.isNone()) {
      throw new IllegalArgumentException("id must not be LeaseId.NONE");
    }
    return id.value();
  }

  /** Returns whether a call failed with {@code refusal} although it may have been applied. */
  private static boolean mayHaveBeenDone(@Nullable Throwable failure, Code refusal) {
    return failure instanceof EtcdException refused
        && refused.code() == refusal
        && refused.outcome() == WriteOutcome.UNKNOWN;
  }

  @Override
  public String toString() {
    return "AsyncLeaseClient[namespace=" + namespace + ", settings=" + calls.settings() + "]";
  }
}
