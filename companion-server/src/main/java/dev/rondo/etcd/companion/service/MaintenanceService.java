package dev.rondo.etcd.companion.service;

import dev.rondo.etcd.companion.auth.AccessRights;
import dev.rondo.etcd.companion.engine.Engine;
import dev.rondo.etcd.companion.error.EtcdErrorException;
import dev.rondo.etcd.wire.AlarmRequest;
import dev.rondo.etcd.wire.AlarmResponse;
import dev.rondo.etcd.wire.DefragmentRequest;
import dev.rondo.etcd.wire.DefragmentResponse;
import dev.rondo.etcd.wire.HashKVRequest;
import dev.rondo.etcd.wire.HashKVResponse;
import dev.rondo.etcd.wire.HashRequest;
import dev.rondo.etcd.wire.HashResponse;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import dev.rondo.etcd.wire.MoveLeaderRequest;
import dev.rondo.etcd.wire.MoveLeaderResponse;
import dev.rondo.etcd.wire.StatusRequest;
import dev.rondo.etcd.wire.StatusResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** etcd's Maintenance service, without snapshots. */
final class MaintenanceService extends MaintenanceGrpc.MaintenanceImplBase {
  private final Engine engine;

  MaintenanceService(Engine engine) {
    this.engine = engine;
  }

  @Override
  public void alarm(AlarmRequest request, StreamObserver<AlarmResponse> client) {
    Consumer<AccessRights> newer =
        request.getAction() == AlarmRequest.AlarmAction.GET
            ? AccessRights::checkLogin
            : AccessRights::checkRoot;
    UnaryResponder.send(
        client, () -> Callers.serveAnyoneOr(engine, newer, () -> engine.alarm(request)));
  }

  @Override
  public void status(StatusRequest request, StreamObserver<StatusResponse> client) {
    UnaryResponder.send(
        client, () -> Callers.serveUncheckedOr(engine, AccessRights::checkLogin, engine::status));
  }

  @Override
  public void defragment(DefragmentRequest request, StreamObserver<DefragmentResponse> client) {
    UnaryResponder.send(client, () -> serveRoot(engine::defragment));
  }

  @Override
  public void hash(HashRequest request, StreamObserver<HashResponse> client) {
    UnaryResponder.send(client, () -> serveRoot(engine::hash));
  }

  @Override
  public void hashKV(HashKVRequest request, StreamObserver<HashKVResponse> client) {
    UnaryResponder.send(client, () -> serveRoot(() -> engine.hashKv(request)));
  }

  /** Unlike elsewhere, etcd 3.5 gives these refusals no code, and the texts that it uses inside. */
  private <T> CompletableFuture<T> serveRoot(Supplier<CompletableFuture<T>> request) {
    if (engine.auth().hasNewerRules()) {
      return Callers.serveRoot(engine, request);
    }
    return Callers.serve(
        engine,
        caller -> {
          try {
            engine.auth().rights(caller).checkRoot();
          } catch (EtcdErrorException e) {
            throw Status.UNKNOWN
                .withDescription(e.error().text().replace("etcdserver:", "auth:"))
                .asRuntimeException();
          }
          return request.get();
        });
  }

  @Override
  public void moveLeader(MoveLeaderRequest request, StreamObserver<MoveLeaderResponse> client) {
    UnaryResponder.send(
        client,
        () ->
            Callers.serveUncheckedOr(
                engine, AccessRights::checkRoot, () -> engine.moveLeader(request)));
  }
}
