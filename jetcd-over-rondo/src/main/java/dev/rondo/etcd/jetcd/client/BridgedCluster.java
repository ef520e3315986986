package dev.rondo.etcd.jetcd.client;

import dev.rondo.etcd.balancer.internal.MemberChanges;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.cluster.internal.MemberPromotion;
import dev.rondo.etcd.cluster.internal.MemberUpdates;
import dev.rondo.etcd.jetcd.call.FailureStyle;
import dev.rondo.etcd.jetcd.call.JetcdCalls;
import dev.rondo.etcd.jetcd.call.Messages;
import io.etcd.jetcd.Cluster;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.MemberAddRequest;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberPromoteRequest;
import io.etcd.jetcd.api.MemberRemoveRequest;
import io.etcd.jetcd.api.MemberUpdateRequest;
import io.etcd.jetcd.cluster.MemberAddResponse;
import io.etcd.jetcd.cluster.MemberListResponse;
import io.etcd.jetcd.cluster.MemberPromoteResponse;
import io.etcd.jetcd.cluster.MemberRemoveResponse;
import io.etcd.jetcd.cluster.MemberUpdateResponse;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Implements jetcd's {@link Cluster} client, which lists and changes the cluster's members. */
final class BridgedCluster implements Cluster {
  private final JetcdCalls calls;

  BridgedCluster(JetcdCalls calls) {
    this.calls = calls.failingAs(FailureStyle.ADMINISTRATION);
  }

  @Override
  public CompletableFuture<MemberListResponse> listMember() {
    return calls.call(
        Messages.rpc(Rpcs.Cluster.LOCAL_LIST, ClusterGrpc.getMemberListMethod()),
        MemberListRequest.getDefaultInstance(),
        MemberListResponse::new);
  }

  @Override
  public CompletableFuture<MemberAddResponse> addMember(List<URI> peerUrls) {
    return addMember(peerUrls, false);
  }

  @Override
  public CompletableFuture<MemberAddResponse> addMember(List<URI> peerUrls, boolean isLearner) {
    return change(
        Messages.rpc(Rpcs.Cluster.ADD, ClusterGrpc.getMemberAddMethod()),
        MemberAddRequest.newBuilder()
            .addAllPeerURLs(texts(peerUrls))
            .setIsLearner(isLearner)
            .build(),
        MemberAddResponse::new);
  }

  @Override
  public CompletableFuture<MemberPromoteResponse> promoteMember(long memberId) {
    return calls.start(
        () ->
            MemberPromotion.call(
                calls.direct(),
                Messages.rpc(Rpcs.Cluster.PROMOTE, ClusterGrpc.getMemberPromoteMethod()),
                MemberPromoteRequest.newBuilder().setID(memberId).build(),
                MemberPromoteResponse::new));
  }

  @Override
  public CompletableFuture<MemberUpdateResponse> updateMember(long memberId, List<URI> peerUrls) {
    var rpc = Messages.rpc(Rpcs.Cluster.UPDATE, ClusterGrpc.getMemberUpdateMethod());
    var request =
        MemberUpdateRequest.newBuilder().setID(memberId).addAllPeerURLs(texts(peerUrls)).build();
    return calls.start(
        () ->
            MemberUpdates.call(calls.direct(), memberId, rpc, request, MemberUpdateResponse::new));
  }

  @Override
  public CompletableFuture<MemberRemoveResponse> removeMember(long memberId) {
    return change(
        Messages.rpc(Rpcs.Cluster.REMOVE, ClusterGrpc.getMemberRemoveMethod()),
        MemberRemoveRequest.newBuilder().setID(memberId).build(),
        MemberRemoveResponse::new);
  }

  private <Q, R, T> CompletableFuture<T> change(Rpc<Q, R> rpc, Q request, Function<R, T> result) {
    return calls.start(() -> MemberChanges.call(calls.direct(), rpc, request, result));
  }

  private static List<String> texts(List<URI> urls) {
    return urls.stream().map(URI::toString).toList();
  }
}
