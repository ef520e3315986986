package dev.rondo.etcd.companion.http;

import io.grpc.Metadata;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.util.AsciiString;
import java.util.Optional;

/** Turns the HTTP headers that a member reads into the metadata of a gRPC call. */
final class GatewayMetadata {
  private GatewayMetadata() {}

  /** As in etcd, a token may come in three headers, and {@code Grpc-Metadata-Token} wins. */
  static Metadata of(IncomingRequest request) {
    var authorization =
        request.header(HttpHeaderNames.AUTHORIZATION).or(() -> prefixed(request, "authorization"));
    var metadata = new Metadata();
    put(metadata, "authorization", authorization);
    put(metadata, "token", prefixed(request, "token").or(() -> authorization));
    put(metadata, "hasleader", prefixed(request, "hasleader"));
    put(metadata, "user-agent", request.header(HttpHeaderNames.USER_AGENT));
    return metadata;
  }

  private static Optional<String> prefixed(IncomingRequest request, String name) {
    return request.header(AsciiString.of("grpc-metadata-" + name));
  }

  private static void put(Metadata metadata, String name, Optional<String> header) {
    var key = Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    header.ifPresent(value -> metadata.put(key, value));
  }
}
