package dev.rondo.etcd.balancer.internal.runtime;

import dev.rondo.etcd.wire.StatusResponse;
import io.grpc.StatusOr;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;

/**
 * Detects incompatible libraries before gRPC runs into them. gRPC would only log "Panic!" and fail
 * one channel after another.
 *
 * <p>The check uses classes from each library instead of reading version numbers, because
 * repackaged jars lose their version numbers. {@link LibraryAdvice} reads the version numbers only
 * to explain a failure.
 */
public final class LibraryCheck {
  private LibraryCheck() {}

  /**
   * Throws a {@link LinkageError} if gRPC or protobuf is too old, if protobuf cannot encode
   * messages on this JVM, or if Netty's core modules do not match gRPC or Netty's HTTP/2 module.
   */
  public static void run() {
    for (Library library : Library.values()) {
      use(library);
    }
  }

  static boolean passes(Library library) {
    try {
      use(library);
      return true;
    } catch (LinkageError e) {
      return false;
    }
  }

  private static void use(Library library) {
    Object unused =
        switch (library) {
          case GRPC -> StatusOr.class; // new in the oldest supported version
          case NETTY -> useNetty();
          case PROTOBUF -> StatusResponse.newBuilder().setVersion("3").build().toByteArray();
          case GUAVA -> library; // no check needed, because gRPC uses Guava immediately
        };
  }

  private static Object useNetty() {
    try {
      // Since gRPC 1.86, this initialization needs a class that Netty 4.1 lacks.
      Class.forName("io.grpc.netty.GrpcHttp2ConnectionHandler");
    } catch (ClassNotFoundException e) {
      // The class is internal to gRPC, and the client can work without it.
    }
    return new DefaultHttp2HeadersDecoder();
  }
}
