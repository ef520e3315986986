package dev.rondo.etcd.benchmarks.rondo;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.benchmarks.Worker;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.PutRequest;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.net.URI;
import java.util.List;

/** The generated stub on Rondo's libraries, with the first endpoint: what gRPC itself costs. */
public final class StubFirstPut {
  private StubFirstPut() {}

  /** Puts a key, and stays idle until standard input ends. */
  public static void main(String[] endpoints) {
    Worker.serve(
        () -> {
          URI first = URI.create(endpoints[0]);
          ManagedChannel channel =
              NettyChannelBuilder.forAddress(first.getHost(), first.getPort())
                  .usePlaintext()
                  .build();
          PutRequest put =
              PutRequest.newBuilder()
                  .setKey(ByteString.copyFromUtf8("key"))
                  .setValue(ByteString.copyFromUtf8("value"))
                  .build();
          var unused = KVGrpc.newBlockingStub(channel).put(put);
          return command -> List.of();
        });
  }
}
