package dev.rondo.etcd.lease;

import static dev.rondo.etcd.balancer.internal.FailureCodes.hasCode;
import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.MalformedResponse;
import dev.rondo.etcd.balancer.internal.Namespace;
import dev.rondo.etcd.balancer.internal.OperationFuture;
import dev.rondo.etcd.balancer.internal.Operations;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.SharedDeadline;
import dev.rondo.etcd.balancer.internal.Ttls;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.balancer.internal.runtime.Durations;
import dev.rondo.etcd.balancer.internal.runtime.TaskLoop;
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
 * The asynchronous form of {@link LeaseClient}: it has the same operations, but returns futures
 * instead of blocking. Get an instance from {@link LeaseClient#async()}. Thread-safe.
 *
 * <pre>{@code
 * leases.async()
 *     .grant(Duration.ofSeconds(10))
 *     .thenCompose(grant ->
 *         kv.async().put("tickets/17", "valid", put -> put.lease(grant.id())))
 *     .join();
 * }</pre>
 *
 * <p>A method throws immediately if an argument is invalid, and reports all other failures through
 * its future. Futures complete on the connection's executor.
 *
 * <p>If you cancel a future, or complete it yourself as {@code orTimeout} does, the client cancels
 * the call. If that call was granting a lease with an ID that the client chose, the client also
 * revokes the lease, because you would never learn its ID.
 */
public class AsyncLeaseClient {
  /**
   * How long to wait for a cancelled grant to be applied before the lease is revoked a second time.
   */
  private static final Duration LATE_GRANT_WAIT = Duration.ofSeconds(1);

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

  /** Returns a client with changed call settings; see {@link LeaseClient#with(Consumer)}. */
  public AsyncLeaseClient with(Consumer<CallSettings.Builder> changes) {
    return with(calls.settings().with(changes));
  }

  /**
   * Returns a client over the same connection whose call settings are replaced entirely by {@code
   * settings}.
   */
  public AsyncLeaseClient with(CallSettings settings) {
    requireNonNull(settings, "settings");
    return new AsyncLeaseClient(calls.with(settings), namespace);
  }

  /** Grants a lease without renewing it; see {@link LeaseClient#grant(Duration)}. */
  public CompletableFuture<LeaseGrant> grant(Duration ttl) {
    requireNonNull(ttl, "ttl");
    return observe(GRANT, steps -> steps.grantNew(ttl));
  }

  /**
   * Starts an operation that may consist of several requests, and reports it to observers as a
   * single call; see {@link Calls#observe}.
   */
  private <T> CompletableFuture<T> observe(
      String operation, Function<AsyncLeaseClient, CompletableFuture<T>> start) {
    return calls.observe(operation, steps -> start.apply(new AsyncLeaseClient(steps, namespace)));
  }

  private CompletableFuture<LeaseGrant> grantNew(Duration ttl) {
    // The client chooses the ID. If the server chose it and the response was lost, a lease with an
    // unknown ID would be left behind.
    LeaseId id = LeaseId.of(calls.scheduler().uniqueId());
    SharedDeadline deadline = new SharedDeadline(calls, GRANT);
    CompletableFuture<LeaseGrant> granted = grant(ttl, id);
    OperationFuture<LeaseGrant> whole =
        Operations.chain(
            GRANT,
            granted,
            (grant, failure) -> {
              if (mayHaveBeenApplied(failure, Code.NO_SPACE)) {
                return Operations.chain(
                    GRANT, within(deadline).revoke(id), (none, ignored) -> granted);
              }
              // The ID is random, so "lease exists" means that an earlier attempt of this grant was
              // applied. A proxy may have made that attempt without the client's knowledge.
              return hasCode(failure, Code.LEASE_EXIST) ? renewGranted(id, deadline) : granted;
            });
    whole.onAbandoned(() -> revokeAbandoned(id, ttl));
    return whole;
  }

  /**
   * Revokes the lease of a grant that the caller has abandoned. The revocation may overtake the
   * grant that is still in flight, so it is repeated once if it finds no lease.
   */
  private void revokeAbandoned(LeaseId id, Duration ttl) {
    var unused =
        revokeClosed(id, ttl)
            .whenComplete(
                (none, failure) -> {
                  if (hasCode(failure, Code.LEASE_NOT_FOUND)) {
                    TaskLoop tasks = renewer().tasks();
                    tasks.execute(() -> tasks.after(LATE_GRANT_WAIT, () -> revokeAgain(id, ttl)));
                  }
                });
  }

  private void revokeAgain(LeaseId id, Duration ttl) {
    var unused = revokeClosed(id, ttl); // on failure, the lease expires by itself
  }

  private AsyncLeaseClient within(SharedDeadline deadline) {
    return new AsyncLeaseClient(deadline.calls(), namespace);
  }

  /**
   * Finds out the TTL of a lease by renewing it. This is needed when an attempt has granted the
   * lease, but the response to that attempt was lost.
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

  /** Grants a lease with the given ID; see {@link LeaseClient#grant(Duration, LeaseId)}. */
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
                    + " s");
          }
          return toGrant(answer.getHeader(), id, answer.getTTL());
        });
  }

  /** Revokes a lease, which deletes its keys; see {@link LeaseClient#revoke}. */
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
            mayHaveBeenApplied(failure, Code.LEASE_NOT_FOUND)
                ? CompletableFuture.completedFuture(null)
                : revoked);
  }

  /** Reads the remaining TTL of a lease; see {@link LeaseClient#timeToLive}. */
  public CompletableFuture<Optional<LeaseTimeToLive>> timeToLive(LeaseId id) {
    requireNonNull(id, "id");
    return timeToLive(id, false);
  }

  /**
   * Reads the remaining TTL and the keys of a lease; see {@link LeaseClient#timeToLiveWithKeys}.
   */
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
   * Converts a time-to-live response; empty if the lease does not exist. For a missing lease, etcd
   * returns a remaining TTL of -1 and no granted TTL. A remaining TTL of 0 or less together with a
   * granted TTL means that the lease has expired, but has not been deleted yet.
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

  /** Lists the IDs of all leases in the cluster; see {@link LeaseClient#list}. */
  public CompletableFuture<List<LeaseId>> list() {
    return calls.call(
        Rpcs.Lease.LIST,
        LeaseLeasesRequest.getDefaultInstance(),
        answer -> answer.getLeasesList().stream().map(lease -> LeaseId.of(lease.getID())).toList());
  }

  /** Renews a lease once; see {@link LeaseClient#keepAliveOnce}. */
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
   * Grants a lease and keeps renewing it; see {@link LeaseClient#keep(Duration)}. To close the
   * returned handle without blocking, use {@link KeptLease#closeAsync}.
   */
  public CompletableFuture<KeptLease> keep(Duration ttl) {
    requireNonNull(ttl, "ttl");
    return keepNew(ttl, grant -> revokeClosed(grant.id(), grant.ttl()), AsyncLeaseClient::started);
  }

  /**
   * Grants a lease, starts renewing it, and completes once the lease has enough time left (see
   * {@link #withTimeLeft}). The parameters {@code revoke} and {@code start} are described at {@link
   * #open}.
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
   * Sends a request that grants or renews a lease, and then creates a handle that keeps the lease
   * alive.
   *
   * @param revoke called when the handle is closed
   * @param start starts the renewals, and returns the result for the caller
   * @param abandon called with that result if the caller has stopped waiting for it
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

  /** A handle whose renewals have started, but which has not been returned to the caller yet. */
  private record Started<H extends LeaseHandle>(H handle, CompletableFuture<Void> confirmation) {
    void abandon() {
      var unused = handle.closeAsync();
    }
  }

  /**
   * Delays the return of a new handle if its grant was slow. The client counts the TTL from the
   * moment it requested the grant, so after a long wait for a connection the lease looks as if it
   * were about to expire. The handle is then returned after its first renewal. If that renewal
   * fails or the deadline passes, the handle is returned anyway.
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

  /** Keeps renewing an existing lease; see {@link LeaseClient#keep(LeaseId)}. */
  public CompletableFuture<KeptLease> keep(LeaseId id) {
    requireNonNull(id, "id");
    checked(id);
    return observe(KEEP, steps -> steps.keepExisting(id));
  }

  private CompletableFuture<KeptLease> keepExisting(LeaseId id) {
    if (!calls.settings().isWaitForReady()) { // only a call can fail fast; a stream cannot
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
    // Queued before lease.start(), so that the deadline is set before the wait can end.
    renewer.tasks().execute(() -> startDeadline(kept, lease, timeout));
    lease.start();
    return kept;
  }

  /**
   * Double-checks a "lease not found" from the renewal stream, and keeps the lease alive if it does
   * exist. The stream may be connected to a deposed leader that does not know the lease. Only a
   * {@link SingleRenewal} detects that case.
   */
  private void keepIfFoundAfterAll(
      LeaseId id, OperationFuture<KeptLease> kept, Consumer<KeptLease> onFound) {
    CompletableFuture<KeptLease> found = kept.step(keepWithoutRevoking(() -> renew(id)));
    var unused = found.thenAccept(onFound);
    var unusedEnd = found.whenComplete(kept::end);
  }

  /**
   * Starts the timeout for the first renewal of {@code keep(id)}. The timeout is extended for as
   * long as the queued renewals make progress, because giving up would let the lease expire.
   */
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
    String detail = "timed out after " + DurationText.of(timeout);
    EtcdException last = lease.status().reason().orElse(null);
    return calls
        .outage(KEEP, timeout)
        .orElseGet(() -> calls.timedOut(KEEP, WriteOutcome.UNKNOWN, detail, last));
  }

  /**
   * Grants a lost lease again with the same ID, and starts renewing it. Unlike {@link #keepNew},
   * this does not wait for the first renewal after a slow grant, because the self-healing lease has
   * to be listening when the result of that renewal arrives.
   */
  CompletableFuture<KeptLease> keepAgain(LeaseId id, Duration ttl) {
    CompletableFuture<KeptLease> granted = keepWithoutRevoking(() -> grant(ttl, id));
    // If the lease already exists, either an earlier attempt has granted it, or a clone of this
    // process has, which has been using the same lease all along.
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

  /**
   * Grants a lease that is renewed, and granted again if it is lost; see {@link
   * LeaseClient#selfHealing}.
   */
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

  /** The close action for a handle that must not revoke its lease. */
  private static CompletableFuture<?> revokeNothing(LeaseGrant grant) {
    return CompletableFuture.completedFuture(null);
  }

  /**
   * Revokes the lease of a closed handle. The call's timeout is capped at the TTL, because by then
   * the lease has expired anyway.
   */
  CompletableFuture<Void> revokeClosed(LeaseId id, Duration ttl) {
    Duration timeout = calls.settings().timeout();
    return background().with(call -> call.timeout(Durations.min(ttl, timeout))).revoke(id);
  }

  /** Returns a client for the calls that handles make in the background. */
  private AsyncLeaseClient background() {
    return new AsyncLeaseClient(calls.background(), namespace);
  }

  /**
   * Returns a client whose keys are relative to {@code prefix}; see {@link
   * LeaseClient#namespace(String)}.
   */
  public AsyncLeaseClient namespace(String prefix) {
    return namespace(Namespace.checkedPrefix(prefix));
  }

  /**
   * Returns a client whose keys are relative to {@code prefix}; see {@link
   * LeaseClient#namespace(Bytes)}.
   */
  public AsyncLeaseClient namespace(Bytes prefix) {
    requireNonNull(prefix, "prefix");
    return new AsyncLeaseClient(calls, namespace.nested(prefix));
  }

  /** Creates a {@link LeaseGrant} from the fields of a grant response or a renewal response. */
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

  /**
   * Returns whether a call failed with the code {@code refusal} and an unknown outcome, so that it
   * may have been applied despite the error.
   */
  private static boolean mayHaveBeenApplied(@Nullable Throwable failure, Code refusal) {
    return failure instanceof EtcdException refused
        && refused.code() == refusal
        && refused.outcome() == WriteOutcome.UNKNOWN;
  }

  @Override
  public String toString() {
    return "AsyncLeaseClient[namespace=" + namespace + ", settings=" + calls.settings() + "]";
  }
}
