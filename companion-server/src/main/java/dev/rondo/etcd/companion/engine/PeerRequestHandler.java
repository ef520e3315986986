package dev.rondo.etcd.companion.engine;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.rondo.etcd.companion.error.EtcdErrorException;
import dev.rondo.etcd.companion.error.FutureFailures;
import java.util.concurrent.CompletableFuture;

/** Handles requests from other members. Safe for use by many threads; never blocks. */
final class PeerRequestHandler {
  private final LeaderLeaseHandler leaseHandler;
  private final MembershipReconciler membership;

  PeerRequestHandler(LeaderLeaseHandler leaseHandler, MembershipReconciler membership) {
    this.leaseHandler = leaseHandler;
    this.membership = membership;
  }

  CompletableFuture<ByteString> handle(long from, ByteString message) {
    PeerRequest request;
    try {
      request = PeerRequest.parseFrom(message);
    } catch (InvalidProtocolBufferException e) {
      return CompletableFuture.failedFuture(e);
    }
    return handle(from, request).thenApply(PeerResponse::toByteString);
  }

  /**
   * Handles a request. If it is refused with an etcd error, the future completes with a response
   * that names the error.
   */
  CompletableFuture<PeerResponse> handle(long from, PeerRequest request) {
    return reply(from, request)
        .thenApply(PeerResponse.Builder::build)
        .exceptionally(PeerRequestHandler::refusal);
  }

  private CompletableFuture<PeerResponse.Builder> reply(long from, PeerRequest request) {
    var response = PeerResponse.newBuilder();
    return switch (request.getRequestCase()) {
      case LEASE_RENEW ->
          leaseHandler.renew(request.getLeaseRenew().getID()).thenApply(response::setLeaseRenew);
      case LEASE_TIME_TO_LIVE ->
          leaseHandler
              .timeToLive(request.getLeaseTimeToLive())
              .thenApply(response::setLeaseTimeToLive);
      case MEMBER_PROMOTE ->
          membership.promote(request.getMemberPromote()).thenApply(response::setMemberPromote);
      case PING -> CompletableFuture.completedFuture(response.setPing(membership.handlePing(from)));
      case REQUEST_NOT_SET ->
          CompletableFuture.failedFuture(
              new IllegalStateException(
                  "internal error: a peer sent an empty request; this is a bug in the companion"));
    };
  }

  private static PeerResponse refusal(Throwable failure) {
    if (FutureFailures.cause(failure) instanceof EtcdErrorException refused) {
      return PeerResponse.newBuilder().setRefusal(refused.error().name()).build();
    }
    throw new IllegalStateException(
        "cannot handle a request from another member; see the cause", failure);
  }
}
