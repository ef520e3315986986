package dev.rondo.etcd.balancer.grpc;

import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslContext;
import java.util.List;
import java.util.Objects;

/**
 * A TLS context of Netty, for {@code Tls.Builder.nettyContext}. It may use the JDK's provider or
 * OpenSSL.
 *
 * <pre>{@code
 * SslContext context = GrpcSslContexts.forClient().trustManager(new File("ca.pem")).build();
 * Tls tls = Tls.builder().nettyContext(NettySslContext.of(context)).build();
 * }</pre>
 */
public final class NettySslContext {
  private final SslContext context;

  private NettySslContext(SslContext context) {
    this.context = context;
  }

  /**
   * Wraps {@code context}, which stays the caller's. Rondo never releases it; release one that is
   * reference-counted after all connections that were given it are closed.
   *
   * @throws IllegalArgumentException if it is for servers, or does not offer HTTP/2 with ALPN
   */
  @SuppressWarnings("deprecation") // Netty shows the protocols in no other way
  public static NettySslContext of(SslContext context) {
    if (!Objects.requireNonNull(context, "context").isClient()) {
      throw new IllegalArgumentException(
          "the SslContext is a server context, but a client context is required; build it with"
              + " GrpcSslContexts.forClient()");
    }
    List<String> protocols = context.applicationProtocolNegotiator().protocols();
    if (!protocols.contains(ApplicationProtocolNames.HTTP_2)) {
      throw new IllegalArgumentException(
          "the SslContext must offer HTTP/2 (h2) with ALPN, but offers "
              + protocols
              + "; build it with GrpcSslContexts.forClient()");
    }
    return new NettySslContext(context);
  }

  /** Returns the context that was given. */
  public SslContext context() {
    return context;
  }

  @Override
  public String toString() {
    return "NettySslContext[" + context.getClass().getSimpleName() + "]";
  }
}
