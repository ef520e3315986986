package dev.rondo.etcd.integration.differential;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.RequestOp;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import java.net.URI;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Sends a put inside ever more transactions to each back end. */
@Timeout(120)
class NestingTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("key");

  /** Reads deeper responses than protobuf does by default. */
  private static final MethodDescriptor<TxnRequest, TxnResponse> TXN =
      KVGrpc.getTxnMethod().toBuilder()
          .setResponseMarshaller(
              ProtoUtils.marshallerWithRecursionLimit(TxnResponse.getDefaultInstance(), 300))
          .build();

  @ParameterizedTest
  @MethodSource("dev.rondo.etcd.testing.etcd.EtcdBackend#all")
  void aPutIsAppliedInsideOfUpTo127NestedTransactions(EtcdBackend backend) {
    try (var cluster = backend.cluster().start()) {
      var url = URI.create(cluster.endpoints().get(0));
      var channel =
          NettyChannelBuilder.forAddress(url.getHost(), url.getPort()).usePlaintext().build();
      try {
        for (int depth = 1; depth <= 130; depth++) {
          assertThat(send(channel, depth))
              .isEqualTo(
                  depth <= 127
                      ? "a put at depth " + depth + " made revision " + (depth + 1)
                      : "INVALID_ARGUMENT: etcdserver: too many operations in txn request");
        }
      } finally {
        channel.shutdownNow();
      }
    }
  }

  private static String send(ManagedChannel channel, int depth) {
    var txn = of(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(KEY)));
    for (int i = 0; i < depth; i++) {
      txn = of(RequestOp.newBuilder().setRequestTxn(txn));
    }
    try {
      return describe(ClientCalls.blockingUnaryCall(channel, TXN, CallOptions.DEFAULT, txn), 0);
    } catch (StatusRuntimeException e) {
      return e.getMessage();
    }
  }

  private static TxnRequest of(RequestOp.Builder operation) {
    return TxnRequest.newBuilder().addSuccess(operation).build();
  }

  private static String describe(TxnResponse response, int depth) {
    var first = response.getResponses(0);
    return first.hasResponseTxn()
        ? describe(first.getResponseTxn(), depth + 1)
        : "a put at depth "
            + depth
            + " made revision "
            + first.getResponsePut().getHeader().getRevision();
  }
}
