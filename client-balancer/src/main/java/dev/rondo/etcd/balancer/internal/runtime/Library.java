package dev.rondo.etcd.balancer.internal.runtime;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The libraries that Rondo needs, and that an application may have on its class path in a version
 * that is too old.
 */
@SuppressWarnings("ImmutableEnumChecker") // all lists come from List.of
enum Library {
  GRPC(
      "gRPC",
      "1.68.1",
      "grpc-(?:api|core|netty|protobuf|protobuf-lite|stub|util)",
      "io.grpc.LoadBalancer",
      "io.grpc.internal.GrpcUtil",
      "io.grpc.netty.NettyChannelBuilder",
      "io.grpc.protobuf.ProtoUtils",
      "io.grpc.protobuf.lite.ProtoLiteUtils",
      "io.grpc.stub.ClientCalls",
      "io.grpc.util.ForwardingLoadBalancer"),
  NETTY(
      "Netty",
      "4.1.110",
      "netty-(?:all|common|buffer|handler|transport|resolver|codec)(?:-base|-dns|-http2?|-proxy)?",
      "io.netty.util.AttributeKey",
      "io.netty.buffer.ByteBuf",
      "io.netty.channel.Channel",
      "io.netty.handler.ssl.SslContext",
      "io.netty.handler.codec.ByteToMessageDecoder",
      "io.netty.handler.codec.dns.DnsQuestion",
      "io.netty.handler.codec.http.HttpMethod",
      "io.netty.handler.codec.http2.Http2Headers",
      "io.netty.handler.proxy.HttpProxyHandler",
      "io.netty.resolver.NameResolver",
      "io.netty.resolver.dns.DnsNameResolver"),
  PROTOBUF("protobuf", "3.25.5", "protobuf-java", "com.google.protobuf.ByteString"),
  GUAVA("Guava", "30.0", "guava", "com.google.common.base.Preconditions");

  /**
   * The class loader in which to look for the libraries. Rondo's own class loader is null if Rondo
   * is on the boot class path, as it may be in a Java agent.
   */
  private static final ClassLoader LOADER =
      Objects.requireNonNullElseGet(
          Library.class.getClassLoader(), ClassLoader::getSystemClassLoader);

  private final String title;
  private final String oldest;
  private final String artifacts;
  private final List<String> classes;

  /**
   * Describes a library.
   *
   * @param artifacts a regular expression that matches the names of the library's jars, without the
   *     version
   * @param classes one class from each of the library's jars. These classes must also exist in old
   *     versions
   */
  Library(String title, String oldest, String artifacts, String... classes) {
    this.title = title;
    this.oldest = oldest;
    this.artifacts = artifacts;
    this.classes = List.of(classes);
  }

  /** Returns the oldest version that Rondo supports. */
  String oldest() {
    return oldest;
  }

  /** Returns the jars from which this library's classes are loaded. */
  List<LibraryJar> jars() {
    return classes.stream().flatMap(this::jarOf).distinct().toList();
  }

  private Stream<LibraryJar> jarOf(String className) {
    String file = className.replace('.', '/') + ".class";
    return Optional.ofNullable(LOADER.getResource(file))
        .flatMap(found -> LibraryJar.of(found, artifacts))
        .stream();
  }

  @Override
  public String toString() {
    return title;
  }
}
