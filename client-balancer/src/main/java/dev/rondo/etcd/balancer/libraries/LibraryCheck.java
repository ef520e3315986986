package dev.rondo.etcd.balancer.libraries;

import dev.rondo.etcd.wire.StatusResponse;
import io.grpc.LoadBalancer;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;

/**
 * Finds incompatible libraries before gRPC does. gRPC would log "Panic!" and give up one channel
 * after the other.
 *
 * <p>It uses classes instead of reading versions, which repackaged jars lose. {@link LibraryAdvice}
 * reads them only to explain a failure.
 */
public final class LibraryCheck {
  private LibraryCheck() {}

  /**
   * Throws a {@link LinkageError} if gRPC or protobuf is too old, protobuf cannot encode on this
   * JVM, or Netty's HTTP/2 does not fit its core.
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
          case GRPC -> LoadBalancer.DISABLE_SUBCHANNEL_RECONNECT_KEY; // the newest API that we need
          case NETTY -> new DefaultHttp2HeadersDecoder();
          case PROTOBUF -> StatusResponse.newBuilder().setVersion("3").build().toByteArray();
          case GUAVA -> library; // gRPC uses it at once
        };
  }
}
