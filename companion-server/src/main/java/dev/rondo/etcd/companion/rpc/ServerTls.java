package dev.rondo.etcd.companion.rpc;

import dev.rondo.etcd.files.CertificateFile;
import dev.rondo.etcd.files.Identity;
import dev.rondo.etcd.files.IdentityFiles;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLException;

/**
 * The TLS settings of a member's server.
 *
 * @param identity the member's certificate and its key
 * @param clientCas the CA certificates for client certificates; empty if clients need none
 */
public record ServerTls(Identity identity, List<X509Certificate> clientCas) {
  private static final ApplicationProtocolConfig ALPN =
      new ApplicationProtocolConfig(
          Protocol.ALPN,
          SelectorFailureBehavior.NO_ADVERTISE,
          SelectedListenerFailureBehavior.ACCEPT,
          ApplicationProtocolNames.HTTP_2,
          ApplicationProtocolNames.HTTP_1_1);

  /**
   * Reads the files once; later changes are ignored.
   *
   * @throws IllegalArgumentException if a certificate or the key is invalid
   */
  public static ServerTls read(Path certificate, Path key, Optional<Path> clientCa) {
    return new ServerTls(
        IdentityFiles.read(certificate, read(certificate), key, read(key), null),
        clientCa.map(file -> CertificateFile.read(file, read(file))).orElse(List.of()));
  }

  private static byte[] read(Path file) {
    try {
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot read " + file + "; check that it is a readable file", e);
    }
  }

  /**
   * Creates the context for Netty.
   *
   * @throws IllegalArgumentException if Netty cannot use a certificate or the key
   */
  SslContext context() {
    try {
      // Unlike the default type, JKS accepts a chain with several certificates of one issuer.
      var builder =
          SslContextBuilder.forServer(identity.key(), identity.chain()).keyStoreType("JKS");
      if (!clientCas.isEmpty()) {
        builder.trustManager(clientCas).clientAuth(ClientAuth.REQUIRE);
      }
      return GrpcSslContexts.configure(builder).applicationProtocolConfig(ALPN).build();
    } catch (IllegalArgumentException | SSLException e) {
      throw new IllegalArgumentException(
          "cannot serve TLS with this certificate, key or client CA: " + e.getMessage(), e);
    }
  }

  /** Omits the certificates and the key. */
  @Override
  public String toString() {
    return clientCas.isEmpty() ? "TLS" : "TLS with client certificates";
  }
}
