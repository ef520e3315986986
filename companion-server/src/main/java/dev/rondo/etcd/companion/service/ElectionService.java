package dev.rondo.etcd.companion.service;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.companion.engine.Engine;
import dev.rondo.etcd.companion.watch.WatchHub;
import dev.rondo.etcd.companion.wire.CampaignRequest;
import dev.rondo.etcd.companion.wire.CampaignResponse;
import dev.rondo.etcd.companion.wire.ElectionGrpc;
import dev.rondo.etcd.companion.wire.LeaderKey;
import dev.rondo.etcd.companion.wire.LeaderRequest;
import dev.rondo.etcd.companion.wire.LeaderResponse;
import dev.rondo.etcd.companion.wire.ProclaimRequest;
import dev.rondo.etcd.companion.wire.ProclaimResponse;
import dev.rondo.etcd.companion.wire.ResignRequest;
import dev.rondo.etcd.companion.wire.ResignResponse;
import dev.rondo.etcd.wire.TxnResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;

/**
 * etcd's service {@code v3election}. As in etcd 3.5, a campaign ends when all earlier candidates
 * are gone, even if the candidate's own lease has expired in the meantime.
 */
final class ElectionService extends ElectionGrpc.ElectionImplBase {
  private final Engine engine;
  private final WatchHub watches;

  ElectionService(Engine engine, WatchHub watches) {
    this.engine = engine;
    this.watches = watches;
  }

  @Override
  public void campaign(CampaignRequest request, StreamObserver<CampaignResponse> client) {
    var call = new QueueCall(engine, watches);
    call.answer(
        client,
        () -> call.lease(request.getLease()).thenCompose(lease -> campaign(call, request, lease)));
  }

  private static CompletableFuture<CampaignResponse> campaign(
      QueueCall call, CampaignRequest request, long lease) {
    var key = QueueRequests.key(request.getName(), lease);
    return call.txn(QueueRequests.join(key, request.getValue(), lease))
        .thenCompose(
            joined -> {
              var leader =
                  LeaderKey.newBuilder()
                      .setName(request.getName())
                      .setKey(key)
                      .setRev(QueueRequests.created(joined))
                      .setLease(lease)
                      .build();
              var valueSet =
                  hasValue(joined, request.getValue())
                      ? CompletableFuture.completedFuture(joined)
                      : proclaim(call, leader, request.getValue());
              return valueSet
                  .thenCompose(done -> call.awaitTurn(request.getName(), key, leader.getRev()))
                  .thenApply(
                      done ->
                          CampaignResponse.newBuilder()
                              .setHeader(joined.getHeader())
                              .setLeader(leader)
                              .build());
            });
  }

  private static boolean hasValue(TxnResponse joined, ByteString value) {
    return joined.getSucceeded()
        || joined.getResponses(0).getResponseRange().getKvs(0).getValue().equals(value);
  }

  @Override
  public void proclaim(ProclaimRequest request, StreamObserver<ProclaimResponse> client) {
    var call = new QueueCall(engine, watches);
    call.answer(
        client,
        () -> {
          checkLeader(request.hasLeader());
          return proclaim(call, request.getLeader(), request.getValue())
              .thenApply(
                  updated -> ProclaimResponse.newBuilder().setHeader(updated.getHeader()).build());
        });
  }

  private static CompletableFuture<TxnResponse> proclaim(
      QueueCall call, LeaderKey leader, ByteString value) {
    return call.lease(leader.getLease())
        .thenCompose(lease -> call.txn(QueueRequests.update(leader, value, lease)))
        .thenApply(
            updated -> {
              if (!updated.getSucceeded()) {
                throw QueueCall.error("election: not leader");
              }
              return updated;
            });
  }

  @Override
  public void resign(ResignRequest request, StreamObserver<ResignResponse> client) {
    var call = new QueueCall(engine, watches);
    call.answer(
        client,
        () -> {
          checkLeader(request.hasLeader());
          var leader = request.getLeader();
          return call.lease(leader.getLease())
              .thenCompose(lease -> call.txn(QueueRequests.leave(leader.getKey(), leader.getRev())))
              .thenApply(left -> ResignResponse.newBuilder().setHeader(left.getHeader()).build());
        });
  }

  private static void checkLeader(boolean isGiven) {
    if (!isGiven) {
      throw QueueCall.error("\"leader\" field must be provided");
    }
  }

  @Override
  public void leader(LeaderRequest request, StreamObserver<LeaderResponse> client) {
    var call = new QueueCall(engine, watches);
    call.answer(
        client,
        () ->
            call.range(QueueRequests.first(request.getName()))
                .thenApply(
                    first -> {
                      if (first.getKvsCount() == 0) {
                        throw QueueCall.error("election: no leader");
                      }
                      return LeaderResponse.newBuilder()
                          .setHeader(first.getHeader())
                          .setKv(first.getKvs(0))
                          .build();
                    }));
  }

  @Override
  public void observe(LeaderRequest request, StreamObserver<LeaderResponse> client) {
    ObserveStream.open(
        new QueueCall(engine, watches),
        request.getName(),
        (ServerCallStreamObserver<LeaderResponse>) client);
  }
}
