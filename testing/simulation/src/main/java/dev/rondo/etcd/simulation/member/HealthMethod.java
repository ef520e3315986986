package dev.rondo.etcd.simulation.member;

import com.google.protobuf.Empty;
import com.google.protobuf.Int32Value;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;

/** gRPC's health check. Two of protobuf's own types have the same encoding as its messages. */
public final class HealthMethod {
  public static final MethodDescriptor<Empty, Int32Value> CHECK =
      MethodDescriptor.newBuilder(
              ProtoUtils.marshaller(Empty.getDefaultInstance()),
              ProtoUtils.marshaller(Int32Value.getDefaultInstance()))
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("grpc.health.v1.Health/Check")
          .build();

  static final Int32Value SERVING = Int32Value.of(1);
  static final Int32Value NOT_SERVING = Int32Value.of(2);

  private HealthMethod() {}
}
