package dev.rondo.etcd.jetcd.client;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.internal.Operations;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.jetcd.call.JetcdCalls;
import dev.rondo.etcd.jetcd.call.Messages;
import dev.rondo.etcd.jetcd.call.WatchBarrier;
import dev.rondo.etcd.lease.AsyncLeaseClient;
import dev.rondo.etcd.lease.LeaseClient;
import dev.rondo.etcd.lease.LeaseGrant;
import io.etcd.jetcd.Lease;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.common.exception.EtcdExceptionFactory;
import io.etcd.jetcd.lease.LeaseGrantResponse;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.lease.LeaseRevokeResponse;
import io.etcd.jetcd.lease.LeaseTimeToLiveResponse;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.support.CloseableClient;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Implements jetcd's {@link Lease} client. */
final class BridgedLease implements Lease {
  private static final String GRANT = "lease grant";
  private static final Rpc<LeaseRevokeRequest, io.etcd.jetcd.api.LeaseRevokeResponse> REVOKE =
      Messages.examined(
          dev.rondo.etcd.wire.LeaseRevokeRequest.parser(),
          Messages.rpc(Rpcs.Lease.REVOKE, LeaseGrpc.getLeaseRevokeMethod()));
  private static final Rpc<LeaseTimeToLiveRequest, io.etcd.jetcd.api.LeaseTimeToLiveResponse>
      TIME_TO_LIVE =
          Messages.examined(
              dev.rondo.etcd.wire.LeaseTimeToLiveRequest.parser(),
              Messages.rpc(Rpcs.Lease.TIME_TO_LIVE, LeaseGrpc.getLeaseTimeToLiveMethod()));
  private static final Rpc<LeaseKeepAliveRequest, io.etcd.jetcd.api.LeaseKeepAliveResponse>
      KEEP_ALIVE =
          Messages.examined(
              dev.rondo.etcd.wire.LeaseKeepAliveRequest.parser(),
              Messages.rpc(
                  Rpcs.Lease.KEEP_ALIVE.named("lease keep alive"),
                  LeaseGrpc.getLeaseKeepAliveMethod()));

  private final JetcdCalls calls;
  // A revocation deletes keys, so it waits for earlier watches, which may need to see those
  // deletes.
  private final JetcdCalls revocations;
  private final AsyncLeaseClient leases;
  private final AsyncLeaseClient renewals;
  private final OpenStreams<KeepAlive> keepAlives = new OpenStreams<>();

  BridgedLease(
      Connection connection, JetcdCalls calls, WatchBarrier barrier, Duration firstRenewal) {
    this.calls = calls;
    this.revocations = calls.behind(barrier);
    this.leases = LeaseClient.over(connection).async().with(calls.forClients());
    this.renewals = leases.with(call -> call.timeout(firstRenewal).waitForReady(true));
  }

  @Override
  public CompletableFuture<LeaseGrantResponse> grant(long seconds) {
    return calls.start(() -> grant(leases, seconds));
  }

  @Override
  public CompletableFuture<LeaseGrantResponse> grant(long seconds, long timeout, TimeUnit unit) {
    Duration valid = JetcdCalls.validTimeout(Duration.ofNanos(unit.toNanos(timeout)));
    return calls.start(() -> grant(leases.with(call -> call.timeout(valid)), seconds));
  }

  /**
   * Grants a lease. Like etcd, this method raises a TTL that is too short, and rejects a TTL that
   * is too long.
   */
  private static CompletableFuture<LeaseGrantResponse> grant(
      AsyncLeaseClient leases, long seconds) {
    try {
      return Operations.open(
          GRANT,
          leases.grant(Duration.ofSeconds(Math.max(1, seconds))),
          BridgedLease::granted,
          abandoned -> {
            var unused = leases.revoke(LeaseId.of(abandoned.getID()));
          });
    } catch (IllegalArgumentException e) {
      return CompletableFuture.failedFuture(
          JetcdCalls.refusal(Code.LEASE_TTL_TOO_LARGE, GRANT, String.valueOf(e.getMessage())));
    }
  }

  private static LeaseGrantResponse granted(LeaseGrant grant) {
    return new LeaseGrantResponse(
        io.etcd.jetcd.api.LeaseGrantResponse.newBuilder()
            .setHeader(Messages.of(grant.header()))
            .setID(grant.id().value())
            .setTTL(grant.ttl().toSeconds())
            .build());
  }

  @Override
  public CompletableFuture<LeaseRevokeResponse> revoke(long leaseId) {
    return revocations.start(
        () -> {
          CompletableFuture<LeaseRevokeResponse> sent =
              calls
                  .direct()
                  .call(
                      REVOKE,
                      LeaseRevokeRequest.newBuilder().setID(leaseId).build(),
                      LeaseRevokeResponse::new);
          return Operations.chain(
              REVOKE.operation(),
              calls.direct().scheduler().closeWait().track(sent),
              (response, failure) ->
                  wasRevokedByLostAttempt(failure) ? revokedWithoutHeader() : sent);
        });
  }

  private static boolean wasRevokedByLostAttempt(@Nullable Throwable failure) {
    return failure instanceof EtcdException known
        && known.code() == Code.LEASE_NOT_FOUND
        && known.outcome() == WriteOutcome.UNKNOWN;
  }

  private static CompletableFuture<LeaseRevokeResponse> revokedWithoutHeader() {
    return CompletableFuture.completedFuture(
        new LeaseRevokeResponse(io.etcd.jetcd.api.LeaseRevokeResponse.getDefaultInstance()));
  }

  @Override
  public CompletableFuture<LeaseTimeToLiveResponse> timeToLive(long leaseId, LeaseOption option) {
    return calls.call(
        TIME_TO_LIVE,
        LeaseTimeToLiveRequest.newBuilder().setID(leaseId).setKeys(option.isAttachedKeys()).build(),
        LeaseTimeToLiveResponse::new);
  }

  @Override
  public CompletableFuture<LeaseKeepAliveResponse> keepAliveOnce(long leaseId) {
    return calls.call(
        KEEP_ALIVE,
        LeaseKeepAliveRequest.newBuilder().setID(leaseId).build(),
        BridgedLease::renewed);
  }

  private static LeaseKeepAliveResponse renewed(io.etcd.jetcd.api.LeaseKeepAliveResponse response) {
    if (response.getTTL() <= 0) {
      throw KeepAlive.notFound();
    }
    return new LeaseKeepAliveResponse(response);
  }

  @Override
  public CloseableClient keepAlive(long leaseId, StreamObserver<LeaseKeepAliveResponse> observer) {
    KeepAlive keepAlive = new KeepAlive(keepAlives, observer);
    if (!keepAlives.add(keepAlive)) {
      throw EtcdExceptionFactory.newClosedLeaseClientException();
    }
    keepAlive.start(renewals, LeaseId.of(leaseId), calls.threads());
    return keepAlive;
  }

  @Override
  public void close() {
    keepAlives.close().forEach(KeepAlive::clientClosed);
  }
}
