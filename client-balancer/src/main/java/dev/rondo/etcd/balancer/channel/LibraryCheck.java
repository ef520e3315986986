package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.wire.StatusResponse;
import io.grpc.LoadBalancer;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;

/**
 * Finds incompatible libraries before gRPC does. gRPC would log "Panic!" and give up one channel
 * after the other.
 */
public final class LibraryCheck {
  private LibraryCheck() {}

  /**
   * Throws a {@link LinkageError} if gRPC or protobuf is too old, or Netty's HTTP/2 does not fit
   * its core.
   */
  public static void run() {
    var unusedKey = LoadBalancer.DISABLE_SUBCHANNEL_RECONNECT_KEY; // the newest API that we need
    var unusedDecoder = new DefaultHttp2HeadersDecoder();
    var unusedMessage = StatusResponse.getDefaultInstance();
  }
}
