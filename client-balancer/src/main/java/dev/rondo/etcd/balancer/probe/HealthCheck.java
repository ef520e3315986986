package dev.rondo.etcd.balancer.probe;

import com.google.protobuf.Empty;
import com.google.protobuf.Int32Value;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;

/**
 * gRPC's standard health check, which etcd answers from memory and without a login. Two of
 * protobuf's own types have the same encoding as its messages, which saves {@code grpc-services}.
 */
final class HealthCheck {
  static final Empty WHOLE_SERVER = Empty.getDefaultInstance();
  static final Int32Value SERVING = Int32Value.of(1);
  static final MethodDescriptor<Empty, Int32Value> METHOD =
      MethodDescriptor.newBuilder(
              ProtoUtils.marshaller(WHOLE_SERVER),
              ProtoUtils.marshaller(Int32Value.getDefaultInstance()))
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("grpc.health.v1.Health/Check")
          .build();

  private HealthCheck() {}
}
