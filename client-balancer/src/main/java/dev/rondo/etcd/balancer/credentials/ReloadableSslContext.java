package dev.rondo.etcd.balancer.credentials;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.netty.handler.ssl.SslContext;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;

/**
 * An SSL context that delegates to another context, which can be replaced. This indirection is
 * needed because gRPC keeps the same context for the lifetime of its channel.
 *
 * <p>The whole delegate is replaced, because a new context has no cached TLS sessions. Replacing
 * only the key and trust managers within one context would not be sufficient: a resumed session
 * keeps the old client certificate, and its server is not verified again.
 */
final class ReloadableSslContext extends SslContext {
  private final Supplier<SslContext> current;

  ReloadableSslContext(Supplier<SslContext> current) {
    this.current = current;
  }

  @Override
  public boolean isClient() {
    return current.get().isClient();
  }

  @Override
  public List<String> cipherSuites() {
    return current.get().cipherSuites();
  }

  @Override
  @SuppressWarnings("deprecation") // Netty has no replacement for this type
  public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
    return current.get().applicationProtocolNegotiator();
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator) {
    return current.get().newEngine(allocator);
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator, String host, int port) {
    return current.get().newEngine(allocator, host, port);
  }

  @Override
  public SSLSessionContext sessionContext() {
    return current.get().sessionContext();
  }
}
