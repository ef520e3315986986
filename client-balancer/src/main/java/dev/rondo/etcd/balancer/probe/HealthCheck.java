package dev.rondo.etcd.balancer.probe;

import com.google.protobuf.Empty;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;

/**
 * gRPC's standard health check, which etcd answers from memory and without a login. That it answers
 * is all that counts, so {@code Empty} stands in for its messages, which saves {@code
 * grpc-services}.
 */
final class HealthCheck {
  static final Empty WHOLE_SERVER = Empty.getDefaultInstance();

  static final MethodDescriptor<Empty, Empty> METHOD =
      MethodDescriptor.newBuilder(
              ProtoUtils.marshaller(WHOLE_SERVER),
              ProtoUtils.marshaller(Empty.getDefaultInstance()))
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("grpc.health.v1.Health/Check")
          .build();

  private HealthCheck() {}
}
