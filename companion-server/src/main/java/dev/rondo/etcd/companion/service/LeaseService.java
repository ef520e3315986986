package dev.rondo.etcd.companion.service;

import dev.rondo.etcd.companion.auth.AccessRights;
import dev.rondo.etcd.companion.auth.Caller;
import dev.rondo.etcd.companion.engine.Engine;
import dev.rondo.etcd.companion.storage.Interval;
import dev.rondo.etcd.wire.LeaseGrantRequest;
import dev.rondo.etcd.wire.LeaseGrantResponse;
import dev.rondo.etcd.wire.LeaseGrpc;
import dev.rondo.etcd.wire.LeaseKeepAliveRequest;
import dev.rondo.etcd.wire.LeaseKeepAliveResponse;
import dev.rondo.etcd.wire.LeaseLeasesRequest;
import dev.rondo.etcd.wire.LeaseLeasesResponse;
import dev.rondo.etcd.wire.LeaseRevokeRequest;
import dev.rondo.etcd.wire.LeaseRevokeResponse;
import dev.rondo.etcd.wire.LeaseTimeToLiveRequest;
import dev.rondo.etcd.wire.LeaseTimeToLiveResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;

/** etcd's Lease service. */
final class LeaseService extends LeaseGrpc.LeaseImplBase {
  private final Engine engine;

  LeaseService(Engine engine) {
    this.engine = engine;
  }

  @Override
  public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> client) {
    UnaryResponder.send(
        client,
        () ->
            Callers.serveAnyoneOr(
                engine, AccessRights::checkLogin, () -> engine.leaseGrant(request)));
  }

  @Override
  public void leaseRevoke(LeaseRevokeRequest request, StreamObserver<LeaseRevokeResponse> client) {
    UnaryResponder.send(client, () -> Callers.serve(engine, caller -> revoke(request, caller)));
  }

  private CompletableFuture<LeaseRevokeResponse> revoke(LeaseRevokeRequest request, Caller caller) {
    if (engine.auth().hasNewerRules()) {
      engine.auth().rights(caller).checkLogin();
    }
    return engine.leaseRevoke(request, caller);
  }

  @Override
  public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
      StreamObserver<LeaseKeepAliveResponse> client) {
    return KeepAliveStream.open(
        id ->
            Callers.serveUncheckedOr(
                engine, rights -> rights.checkRenew(id), () -> engine.leaseRenew(id)),
        (ServerCallStreamObserver<LeaseKeepAliveResponse>) client);
  }

  @Override
  public void leaseTimeToLive(
      LeaseTimeToLiveRequest request, StreamObserver<LeaseTimeToLiveResponse> client) {
    UnaryResponder.send(
        client,
        () ->
            request.getKeys()
                ? timeToLiveWithKeys(request)
                : Callers.serveUncheckedOr(
                    engine, AccessRights::checkLogin, () -> engine.leaseTimeToLive(request)));
  }

  /** Checks the keys in the leader's response, of which this member may not know all yet. */
  private CompletableFuture<LeaseTimeToLiveResponse> timeToLiveWithKeys(
      LeaseTimeToLiveRequest request) {
    return Callers.serve(
        engine,
        caller -> {
          var rights = engine.auth().rights(caller);
          rights.checkLogin();
          return engine
              .leaseTimeToLive(request)
              .thenApply(
                  response -> {
                    response.getKeysList().forEach(key -> rights.checkRead(Interval.of(key)));
                    return response;
                  });
        });
  }

  @Override
  public void leaseLeases(LeaseLeasesRequest request, StreamObserver<LeaseLeasesResponse> client) {
    UnaryResponder.send(
        client,
        () -> Callers.serveUncheckedOr(engine, AccessRights::checkListLeases, engine::leaseLeases));
  }
}
