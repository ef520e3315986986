package dev.rondo.etcd.companion.service;

import dev.rondo.etcd.companion.auth.AccessRights;
import dev.rondo.etcd.companion.engine.Engine;
import dev.rondo.etcd.wire.CompactionRequest;
import dev.rondo.etcd.wire.CompactionResponse;
import dev.rondo.etcd.wire.DeleteRangeRequest;
import dev.rondo.etcd.wire.DeleteRangeResponse;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.PutResponse;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;

/** etcd's KV service: reads, writes, transactions and compaction. */
final class KvService extends KVGrpc.KVImplBase {
  private final Engine engine;

  KvService(Engine engine) {
    this.engine = engine;
  }

  /** Returns this service with a parser of its own for transactions. */
  ServerServiceDefinition definition() {
    var definition = ServerServiceDefinition.builder(KVGrpc.SERVICE_NAME);
    for (var method : bindService().getMethods()) {
      if (!method.getMethodDescriptor().equals(KVGrpc.getTxnMethod())) {
        definition.addMethod(method);
      }
    }
    var txn =
        KVGrpc.getTxnMethod().toBuilder()
            .setRequestMarshaller(new TxnMarshaller(engine.limits()))
            .build();
    return definition.addMethod(txn, ServerCalls.asyncUnaryCall(this::txn)).build();
  }

  @Override
  public void range(RangeRequest request, StreamObserver<RangeResponse> client) {
    UnaryResponder.send(
        client,
        () -> {
          KvChecks.check(request);
          return Callers.serve(engine, caller -> engine.range(request, caller));
        });
  }

  @Override
  public void put(PutRequest request, StreamObserver<PutResponse> client) {
    UnaryResponder.send(
        client,
        () -> {
          KvChecks.check(request);
          return Callers.serve(engine, caller -> engine.put(request, caller));
        });
  }

  @Override
  public void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> client) {
    UnaryResponder.send(
        client,
        () -> {
          KvChecks.check(request);
          return Callers.serve(engine, caller -> engine.deleteRange(request, caller));
        });
  }

  @Override
  public void txn(TxnRequest request, StreamObserver<TxnResponse> client) {
    UnaryResponder.send(
        client,
        () -> {
          KvChecks.check(request, engine.limits().txnOps());
          return Callers.serve(engine, caller -> engine.txn(request, caller));
        });
  }

  @Override
  public void compact(CompactionRequest request, StreamObserver<CompactionResponse> client) {
    UnaryResponder.send(
        client,
        () ->
            Callers.serveAnyoneOr(engine, AccessRights::checkRoot, () -> engine.compact(request)));
  }
}
