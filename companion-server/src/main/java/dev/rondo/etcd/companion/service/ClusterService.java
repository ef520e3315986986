package dev.rondo.etcd.companion.service;

import dev.rondo.etcd.companion.auth.AccessRights;
import dev.rondo.etcd.companion.engine.Engine;
import dev.rondo.etcd.companion.membership.PeerUrlValidator;
import dev.rondo.etcd.wire.ClusterGrpc;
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
import io.grpc.stub.StreamObserver;

/** etcd's Cluster service: the member list and its changes. */
final class ClusterService extends ClusterGrpc.ClusterImplBase {
  private final Engine engine;

  ClusterService(Engine engine) {
    this.engine = engine;
  }

  @Override
  public void memberAdd(MemberAddRequest request, StreamObserver<MemberAddResponse> client) {
    UnaryResponder.send(
        client,
        () -> {
          var urls = PeerUrlValidator.check(request.getPeerURLsList());
          return Callers.serveRoot(
              engine,
              () ->
                  engine.memberAdd(
                      request.toBuilder().clearPeerURLs().addAllPeerURLs(urls).build()));
        });
  }

  @Override
  public void memberRemove(
      MemberRemoveRequest request, StreamObserver<MemberRemoveResponse> client) {
    UnaryResponder.send(
        client, () -> Callers.serveRoot(engine, () -> engine.memberRemove(request)));
  }

  /** Accepts any URLs, unlike {@link #memberAdd}, as etcd 3.5 does. */
  @Override
  public void memberUpdate(
      MemberUpdateRequest request, StreamObserver<MemberUpdateResponse> client) {
    UnaryResponder.send(
        client, () -> Callers.serveRoot(engine, () -> engine.memberUpdate(request)));
  }

  @Override
  public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> client) {
    UnaryResponder.send(
        client,
        () ->
            Callers.serveUncheckedOr(
                engine, AccessRights::checkLogin, () -> engine.memberList(request)));
  }

  @Override
  public void memberPromote(
      MemberPromoteRequest request, StreamObserver<MemberPromoteResponse> client) {
    UnaryResponder.send(
        client, () -> Callers.serveRoot(engine, () -> engine.memberPromote(request)));
  }
}
