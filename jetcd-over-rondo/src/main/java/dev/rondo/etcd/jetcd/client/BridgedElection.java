package dev.rondo.etcd.jetcd.client;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.ResponseHeader;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.internal.Operations;
import dev.rondo.etcd.balancer.internal.Wire;
import dev.rondo.etcd.jetcd.call.FailureStyle;
import dev.rondo.etcd.jetcd.call.JetcdCalls;
import dev.rondo.etcd.jetcd.call.Messages;
import dev.rondo.etcd.jetcd.queue.QueueHead;
import dev.rondo.etcd.jetcd.queue.Queues;
import dev.rondo.etcd.kv.TxnResult;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Election;
import io.etcd.jetcd.election.CampaignResponse;
import io.etcd.jetcd.election.LeaderKey;
import io.etcd.jetcd.election.LeaderResponse;
import io.etcd.jetcd.election.NoLeaderException;
import io.etcd.jetcd.election.NotLeaderException;
import io.etcd.jetcd.election.ProclaimResponse;
import io.etcd.jetcd.election.ResignResponse;
import java.util.concurrent.CompletableFuture;

/**
 * Implements jetcd's {@link Election} client with {@link Queues}, instead of calling etcd's
 * election service.
 */
final class BridgedElection implements Election {
  private final JetcdCalls calls;
  private final Queues queues;
  private final WatchStarter starter;
  private final ByteSequence namespace;
  private final OpenStreams<ElectionObserver> observers = new OpenStreams<>();

  BridgedElection(JetcdCalls calls, Queues queues, WatchStarter starter, ByteSequence namespace) {
    this.calls = calls.failingAs(FailureStyle.ELECTION);
    this.queues = queues;
    this.starter = starter;
    this.namespace = namespace;
  }

  @Override
  public CompletableFuture<CampaignResponse> campaign(
      ByteSequence election, long leaseId, ByteSequence proposal) {
    Bytes queue = queue(election);
    return calls
        .withoutTimeout()
        .start(
            () ->
                queues.enter(
                    queue,
                    LeaseId.of(leaseId),
                    Messages.bytes(proposal),
                    own -> elected(queue, own)));
  }

  private static CampaignResponse elected(Bytes queue, QueueHead own) {
    var leader =
        io.etcd.jetcd.api.LeaderKey.newBuilder()
            .setName(Wire.bytes(queue))
            .setKey(Wire.bytes(own.kv().key()))
            .setRev(own.kv().createRevision().value())
            .setLease(own.kv().lease().value());
    return new CampaignResponse(
        io.etcd.jetcd.api.CampaignResponse.newBuilder()
            .setHeader(Messages.of(own.header()))
            .setLeader(leader)
            .build());
  }

  @Override
  public CompletableFuture<ProclaimResponse> proclaim(LeaderKey leadership, ByteSequence proposal) {
    Bytes key = Messages.bytes(leadership.getKey());
    Revision created = Wire.revision(leadership.getRevision());
    return calls.start(
        () ->
            Operations.map(
                "proclaim",
                queues.update(key, created, Messages.bytes(proposal)),
                BridgedElection::proclaimed));
  }

  private static ProclaimResponse proclaimed(TxnResult update) {
    if (!update.succeeded()) {
      throw new NotLeaderException();
    }
    return new ProclaimResponse(
        io.etcd.jetcd.api.ProclaimResponse.newBuilder()
            .setHeader(Messages.of(update.header()))
            .build());
  }

  @Override
  public CompletableFuture<ResignResponse> resign(LeaderKey leadership) {
    Bytes key = Messages.bytes(leadership.getKey());
    Revision created = Wire.revision(leadership.getRevision());
    return calls.startUncancellable(
        () -> queues.leave(key, created).thenApply(BridgedElection::resigned));
  }

  private static ResignResponse resigned(ResponseHeader header) {
    return new ResignResponse(
        io.etcd.jetcd.api.ResignResponse.newBuilder().setHeader(Messages.of(header)).build());
  }

  @Override
  public CompletableFuture<LeaderResponse> leader(ByteSequence election) {
    return calls.start(
        () ->
            Operations.map(
                "leader",
                queues.head(queue(election)),
                head -> response(head.orElseThrow(NoLeaderException::new))));
  }

  private LeaderResponse response(QueueHead leader) {
    return new LeaderResponse(
        io.etcd.jetcd.api.LeaderResponse.newBuilder()
            .setHeader(Messages.of(leader.header()))
            .setKv(Messages.of(leader.kv()))
            .build(),
        namespace);
  }

  @Override
  public void observe(ByteSequence election, Listener listener) {
    new ElectionObserver(
            observers,
            starter,
            queues,
            Queues.keys(queue(election)),
            leader -> listener.onNext(response(leader)),
            listener::onError)
        .start();
  }

  /**
   * Fails all observers when the whole client is closed. As in jetcd, this election client's own
   * {@link #close} leaves them running.
   */
  void endObservers() {
    observers.close().forEach(observer -> observer.fail(JetcdCalls.closed()));
  }

  private Bytes queue(ByteSequence election) {
    return Messages.bytes(namespace.concat(election));
  }
}
