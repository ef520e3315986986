package dev.rondo.etcd.companion.engine;

import dev.rondo.etcd.companion.consensus.Configuration;
import dev.rondo.etcd.companion.consensus.Consensus;
import dev.rondo.etcd.companion.engine.apply.ResponseHeaders;
import dev.rondo.etcd.companion.error.EtcdError;
import dev.rondo.etcd.companion.error.EtcdErrorException;
import dev.rondo.etcd.companion.membership.MemberIds;
import dev.rondo.etcd.companion.membership.Members;
import dev.rondo.etcd.companion.membership.Reconfiguration;
import dev.rondo.etcd.wire.Member;
import dev.rondo.etcd.wire.MemberAddRequest;
import dev.rondo.etcd.wire.MemberAddResponse;
import dev.rondo.etcd.wire.MemberListRequest;
import dev.rondo.etcd.wire.MemberListResponse;
import dev.rondo.etcd.wire.MemberPromoteRequest;
import dev.rondo.etcd.wire.MemberPromoteResponse;
import dev.rondo.etcd.wire.MemberRemoveRequest;
import dev.rondo.etcd.wire.MemberRemoveResponse;
import dev.rondo.etcd.wire.MemberUpdateRequest;
import dev.rondo.etcd.wire.MemberUpdateResponse;
import dev.rondo.etcd.wire.MoveLeaderRequest;
import dev.rondo.etcd.wire.MoveLeaderResponse;
import io.grpc.Status;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Handles requests about members. Makes the checks that etcd makes before it proposes a change, and
 * then proposes the change. Safe for use by many threads.
 */
final class MembershipRequestHandler {
  private static final Duration POLL = Duration.ofMillis(20);

  private final EngineSettings settings;
  private final Consensus consensus;
  private final Members table;
  private final Proposals proposals;
  private final LinearizableReads reads;
  private final LeaderClient leader;
  private final PeerMonitor peerMonitor;
  private final ResponseHeaders responseHeaders;
  private final EngineExecutors engineExecutors;

  MembershipRequestHandler(
      EngineSettings settings,
      Consensus consensus,
      Members table,
      Proposals proposals,
      LinearizableReads reads,
      LeaderClient leader,
      PeerMonitor peerMonitor,
      ResponseHeaders responseHeaders,
      EngineExecutors engineExecutors) {
    this.settings = settings;
    this.consensus = consensus;
    this.table = table;
    this.proposals = proposals;
    this.reads = reads;
    this.leader = leader;
    this.peerMonitor = peerMonitor;
    this.responseHeaders = responseHeaders;
    this.engineExecutors = engineExecutors;
  }

  CompletableFuture<MemberListResponse> list(MemberListRequest request) {
    var ready =
        request.getLinearizable() ? reads.confirm() : CompletableFuture.<Void>completedFuture(null);
    return ready.thenApply(
        done ->
            MemberListResponse.newBuilder()
                .setHeader(responseHeaders.withoutRevision())
                .addAllMembers(table.list())
                .build());
  }

  CompletableFuture<MemberAddResponse> add(MemberAddRequest request) {
    try {
      if (settings.strictReconfiguration()) {
        Reconfiguration.checkAdd(table.list(), request.getIsLearner(), peerMonitor.healthy());
      }
    } catch (EtcdErrorException e) {
      return CompletableFuture.failedFuture(e);
    }
    var member =
        Member.newBuilder()
            .setID(MemberIds.added(request.getPeerURLsList(), Instant.now()))
            .addAllPeerURLs(request.getPeerURLsList())
            .setIsLearner(request.getIsLearner());
    return proposals.propose(Command.newBuilder().setMemberAdd(member));
  }

  CompletableFuture<MemberRemoveResponse> remove(MemberRemoveRequest request) {
    long id = request.getID();
    try {
      if (settings.strictReconfiguration()) {
        Reconfiguration.checkRemove(table.list(), id, peerMonitor.active(), peerMonitor.healthy());
      }
    } catch (EtcdErrorException e) {
      return CompletableFuture.failedFuture(e);
    }
    return proposals
        .<MemberRemoveResponse>propose(Command.newBuilder().setMemberRemove(request))
        .thenCompose(
            response ->
                id == settings.memberId()
                    ? CompletableFuture.completedFuture(response) // it gets no more updates
                    : once(now -> !now.contains(id), response));
  }

  CompletableFuture<MemberUpdateResponse> update(MemberUpdateRequest request) {
    return proposals.propose(Command.newBuilder().setMemberUpdate(request));
  }

  CompletableFuture<MemberPromoteResponse> promote(MemberPromoteRequest request) {
    return leader
        .send(PeerRequest.newBuilder().setMemberPromote(request).build())
        .thenApply(
            answer ->
                answer.getMemberPromote().toBuilder()
                    .setHeader(responseHeaders.withoutRevision())
                    .build())
        .thenCompose(response -> once(now -> now.voters().contains(request.getID()), response));
  }

  /**
   * Delays a response until the configuration of the consensus includes the change, so that the
   * caller can rely on the new quorum. Waits for two election timeouts at most: the change is
   * committed in any case.
   */
  private <T> CompletableFuture<T> once(Predicate<Configuration> followed, T response) {
    var answered = new CompletableFuture<T>();
    long end = engineExecutors.now() + settings.electionTimeout().multipliedBy(2).toNanos();
    await(followed, end, response, answered);
    return answered;
  }

  private <T> void await(
      Predicate<Configuration> followed, long end, T response, CompletableFuture<T> answered) {
    boolean isInForce = followed.test(consensus.configuration()) && !consensus.isReconfiguring();
    if (isInForce || engineExecutors.now() - end >= 0) {
      answered.complete(response);
    } else {
      engineExecutors.after(POLL, () -> await(followed, end, response, answered));
    }
  }

  CompletableFuture<MoveLeaderResponse> moveLeader(MoveLeaderRequest request) {
    if (!consensus.isLeader()) {
      return CompletableFuture.failedFuture(EtcdError.NOT_LEADER.exception());
    }
    long target = request.getTargetID();
    var member = table.find(target);
    if (member.isEmpty() || member.get().getIsLearner()) {
      return CompletableFuture.failedFuture(EtcdError.BAD_LEADER_TRANSFEREE.exception());
    }
    var moved = new CompletableFuture<MoveLeaderResponse>();
    move(target, engineExecutors.now() + settings.requestTimeout().toNanos(), moved);
    return moved;
  }

  /**
   * Retries until the time is over, because the target may not be a voter yet or may not have
   * caught up.
   */
  private void move(long target, long end, CompletableFuture<MoveLeaderResponse> moved) {
    long left = end - engineExecutors.now();
    if (consensus.leadership().leader() == target) {
      moved.complete(MoveLeaderResponse.getDefaultInstance());
    } else if (left <= 0) {
      moved.completeExceptionally(
          Status.UNKNOWN
              .withDescription("etcdserver: request timed out, leader transfer took too long")
              .asRuntimeException());
    } else if (!moved.isDone()) {
      long turn = Math.min(left, settings.electionTimeout().toNanos());
      var unused =
          consensus
              .transferLeadership(target, Duration.ofNanos(turn))
              .whenComplete(
                  (done, failure) -> engineExecutors.after(POLL, () -> move(target, end, moved)));
    }
  }
}
