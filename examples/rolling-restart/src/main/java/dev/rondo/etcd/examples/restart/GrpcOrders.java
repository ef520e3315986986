package dev.rondo.etcd.examples.restart;

import com.google.protobuf.StringValue;
import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.naming.EtcdNaming;
import dev.rondo.etcd.naming.RegisteredServer;
import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** A gRPC service without Spring. Its one method answers with the name of the instance. */
final class GrpcOrders {
  private static final MethodDescriptor.Marshaller<StringValue> TEXT =
      ProtoUtils.marshaller(StringValue.getDefaultInstance());
  private static final MethodDescriptor<StringValue, StringValue> PLACE =
      MethodDescriptor.newBuilder(TEXT, TEXT)
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("Orders/Place")
          .build();

  private GrpcOrders() {}

  static RegisteredServer serve(Etcd etcd, String name) throws IOException {
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(service(name))
            .build()
            .start();
    return EtcdNaming.over(etcd, "services/").register("orders", server);
  }

  private static ServerServiceDefinition service(String name) {
    return ServerServiceDefinition.builder("Orders")
        .addMethod(
            PLACE,
            ServerCalls.asyncUnaryCall(
                (order, response) -> {
                  response.onNext(StringValue.of(name));
                  response.onCompleted();
                }))
        .build();
  }

  /**
   * Needs the resolver, which Spring has installed here. Without Spring, call {@link
   * EtcdNaming#installResolver()}.
   */
  static ManagedChannel connect() {
    return Grpc.newChannelBuilder("etcd:///orders", InsecureChannelCredentials.create()).build();
  }

  static String place(ManagedChannel channel) {
    return ClientCalls.blockingUnaryCall(
            channel, PLACE, CallOptions.DEFAULT, StringValue.of("a book"))
        .getValue();
  }
}
