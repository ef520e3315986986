package dev.rondo.etcd.balancer.grpc;

import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslContext;
import java.util.List;
import java.util.Objects;

/**
 * Wraps a Netty {@link SslContext} that you have configured yourself, so that you can pass it to
 * {@code Tls.Builder.nettyContext}. The context may use the JDK's TLS provider or OpenSSL.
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
   * Wraps {@code context}. The caller keeps ownership, and Rondo never releases the context. If the
   * context is reference-counted, release it after you have closed all clients that use it.
   *
   * @throws IllegalArgumentException if {@code context} is a server context, or does not offer
   *     HTTP/2 with ALPN
   */
  @SuppressWarnings("deprecation") // Netty has no other way to read the ALPN protocols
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

  /** Returns the wrapped context. */
  public SslContext context() {
    return context;
  }

  @Override
  public String toString() {
    return "NettySslContext[" + context.getClass().getSimpleName() + "]";
  }
}
