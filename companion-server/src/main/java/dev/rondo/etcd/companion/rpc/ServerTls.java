package dev.rondo.etcd.companion.rpc;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import javax.net.ssl.SSLException;

/**
 * The TLS settings of a member's server. All texts are PEM.
 *
 * @param certificate the member's certificate, followed by intermediate certificates, if any
 * @param key the private key as unencrypted PKCS#8, PKCS#1 or SEC 1
 * @param clientCa the CA certificates for client certificates; empty if clients need none
 */
public record ServerTls(String certificate, String key, Optional<String> clientCa) {
  private static final ApplicationProtocolConfig ALPN =
      new ApplicationProtocolConfig(
          Protocol.ALPN,
          SelectorFailureBehavior.NO_ADVERTISE,
          SelectedListenerFailureBehavior.ACCEPT,
          ApplicationProtocolNames.HTTP_2,
          ApplicationProtocolNames.HTTP_1_1);

  /** Reads the files once; later changes are ignored. */
  public static ServerTls read(Path certificate, Path key, Optional<Path> clientCa) {
    return new ServerTls(read(certificate), read(key), clientCa.map(ServerTls::read));
  }

  private static String read(Path file) {
    try {
      return Files.readString(file, US_ASCII);
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot read "
              + file
              + "; check that it is a readable PEM file with only ASCII characters",
          e);
    }
  }

  /**
   * Creates the context for Netty.
   *
   * @throws IllegalArgumentException if a certificate or the key is invalid
   */
  SslContext context() {
    try {
      var pkcs8 = ServerKey.asPkcs8(key, certificate);
      var builder = SslContextBuilder.forServer(stream(certificate), stream(pkcs8));
      clientCa.ifPresent(ca -> builder.trustManager(stream(ca)).clientAuth(ClientAuth.REQUIRE));
      return GrpcSslContexts.configure(builder).applicationProtocolConfig(ALPN).build();
    } catch (IllegalArgumentException | SSLException e) {
      throw new IllegalArgumentException(
          "cannot serve TLS with this certificate, key or client CA: " + e.getMessage(), e);
    }
  }

  private static InputStream stream(String text) {
    return new ByteArrayInputStream(text.getBytes(US_ASCII));
  }

  /** Omits the certificates and the key. */
  @Override
  public String toString() {
    return clientCa.isPresent() ? "TLS with client certificates" : "TLS";
  }
}
