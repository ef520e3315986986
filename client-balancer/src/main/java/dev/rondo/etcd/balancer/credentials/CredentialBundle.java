package dev.rondo.etcd.balancer.credentials;

import dev.rondo.etcd.balancer.endpoint.ClientCertificate;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.Causes;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import dev.rondo.etcd.files.Identity;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Status;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettySslContextChannelCredentials;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Holds the TLS settings that all endpoints of a connection share: the trusted CAs, the client
 * certificate, and the name to verify. A connection without TLS has a {@linkplain #plaintext
 * plaintext} bundle. The certificates can be reloaded while the connection is open. Thread-safe.
 */
public final class CredentialBundle {
  /**
   * Matches the TLS alerts with which a server rejects the client certificate, as BoringSSL and the
   * JDK word them. Includes {@code internal_error}, because Netty-based servers send that alert in
   * this case.
   */
  private static final Pattern CERTIFICATE_ALERT =
      Pattern.compile("alert.*(certificate|unknown_ca|internal_error)", Pattern.CASE_INSENSITIVE);

  private static final Pattern ILLEGAL_NAME = Pattern.compile("Illegal given domain name");

  private final @Nullable String authorityOverride;
  private volatile @Nullable SslContext context; // null for plaintext
  private volatile @Nullable Identity identity;

  // Null for plaintext. Also null if the application has supplied its own TLS context, in which
  // case the client certificate is unknown too.
  private volatile @Nullable TrustManager trust;
  private boolean hasFallenBack; // guarded by this

  private CredentialBundle(@Nullable SslContext context, @Nullable String authorityOverride) {
    this.context = context;
    this.authorityOverride = authorityOverride;
  }

  /** Returns credentials for connections without TLS. */
  public static CredentialBundle plaintext() {
    return new CredentialBundle(null, null);
  }

  /**
   * Returns credentials for connections with TLS.
   *
   * @param trusted the CA certificates with which the servers' certificates are verified; empty to
   *     use the JDK's trust store
   * @param identity the client certificate and its key, or null
   * @param fixedName the name against which all servers are verified; null to use the host of each
   *     endpoint
   * @throws IllegalArgumentException if the certificates or the key cannot be used
   */
  public static CredentialBundle tls(
      List<X509Certificate> trusted, @Nullable Identity identity, @Nullable String fixedName) {
    CredentialBundle bundle = new CredentialBundle(null, fixedName);
    bundle.reload(trusted, identity);
    return bundle;
  }

  /**
   * Returns credentials that take the trusted CAs, the client certificate, the protocols and the
   * cipher suites from {@code context}.
   *
   * @param fixedName the name against which all servers are verified; null to use the host of each
   *     endpoint
   */
  public static CredentialBundle tls(SSLContext context, @Nullable String fixedName) {
    SSLParameters defaults = context.getDefaultSSLParameters();
    var http2 =
        new ApplicationProtocolConfig(
            Protocol.ALPN,
            SelectorFailureBehavior.NO_ADVERTISE,
            SelectedListenerFailureBehavior.ACCEPT,
            ApplicationProtocolNames.HTTP_2);
    SslContext wrapped =
        new JdkSslContext(
            context,
            true,
            List.of(defaults.getCipherSuites()),
            SupportedCipherSuiteFilter.INSTANCE,
            http2,
            ClientAuth.NONE,
            defaults.getProtocols(),
            false);
    return tls(wrapped, fixedName);
  }

  /** Like {@link #tls(SSLContext, String)}, but takes Netty's {@code SslContext}. */
  public static CredentialBundle tls(SslContext context, @Nullable String fixedName) {
    return new CredentialBundle(context, fixedName);
  }

  /**
   * Replaces the certificates that new connections use. Existing connections are not affected.
   *
   * @throws IllegalArgumentException if the certificates or the key cannot be used; the bundle is
   *     then unchanged
   */
  void reload(List<X509Certificate> trusted, @Nullable Identity identity) {
    boolean needsJdk =
        trusted.stream().anyMatch(BoringSslLimits::needsJdkTls)
            || (identity != null && BoringSslLimits.needsJdkTls(identity));
    try {
      use(ServerTrustManager.trusting(trusted), identity, needsJdk);
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalArgumentException(
          "the tls settings cannot be used: "
              + e.getMessage()
              + ". Check the certificates and the key",
          e);
    }
  }

  private synchronized void use(TrustManager trust, @Nullable Identity identity, boolean needsJdk)
      throws SSLException {
    SslContextBuilder tls =
        needsJdk || hasFallenBack
            ? GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
            : GrpcSslContexts.forClient();
    tls.trustManager(trust);
    if (identity != null) {
      tls.keyManager(new IdentityKeyManager(identity));
    }
    this.context = tls.build();
    this.trust = trust;
    this.identity = identity;
  }

  /**
   * Switches this bundle permanently to the JDK's TLS implementation if a handshake may have failed
   * because BoringSSL cannot handle the key type of the server or its CA.
   *
   * @return whether it is worth retrying the handshake
   */
  public boolean fallBackToJdk(Status failure) {
    return BoringSslLimits.mayExplain(failure.getCause()) && fallBack();
  }

  private synchronized boolean fallBack() {
    if (trust != null && !hasFallenBack) {
      try {
        use(trust, identity, true);
        hasFallenBack = true;
      } catch (SSLException | IllegalArgumentException e) {
        ConnectionLog.get()
            .debug("cannot fall back from BoringSSL to the JDK's TLS implementation", e);
      }
    }
    return hasFallenBack;
  }

  /**
   * Returns the failure with a more helpful description in two cases, and unchanged otherwise. If
   * the server has rejected the client certificate, details of that certificate are added, because
   * the TLS alert does not give the reason. If the JDK has rejected the host name as illegal, the
   * description says so.
   */
  public Status explain(Status failure, Instant now) {
    if (isAboutIllegalName(failure.getCause())) {
      return failure.withDescription(
          "No name matching this host can be verified, because the JDK rejects the host name as"
              + " illegal, for example if it has an underscore; connect with another name or an IP"
              + " address");
    }
    if (trust == null || !isAboutClientCertificate(failure.getCause())) {
      return failure;
    }
    Identity ours = identity;
    return failure.withDescription(
        failure.getDescription()
            + "; "
            + (ours == null
                ? "the client presented no certificate"
                : ClientCertificateDiagnosis.of(ours, now)));
  }

  /**
   * Returns the client certificate, or empty if there is none or the application has supplied its
   * own TLS context.
   */
  public Optional<ClientCertificate> certificate() {
    return Optional.ofNullable(identity)
        .map(Identity::certificate)
        .map(
            own ->
                new ClientCertificate(
                    own.getSubjectX500Principal().getName(), own.getNotAfter().toInstant()));
  }

  /**
   * Returns whether the application has set {@code serverName}, so that all servers are verified
   * against that one name.
   */
  boolean hasServerName() {
    return authorityOverride != null;
  }

  /** Returns whether handshakes may include a client certificate. */
  public boolean mayPresentCertificate() {
    return context != null && (trust == null || identity != null);
  }

  /**
   * Returns whether a handshake has failed because the server rejected the client certificate, or
   * required a certificate and got none.
   */
  public static boolean isAboutClientCertificate(@Nullable Throwable failure) {
    return hasCause(failure, SSLException.class, CERTIFICATE_ALERT);
  }

  /**
   * Returns whether the JDK has rejected the host name as illegal, regardless of the names in the
   * certificate. This happens, for example, if the name has an underscore.
   */
  public static boolean isAboutIllegalName(@Nullable Throwable failure) {
    return hasCause(failure, CertificateException.class, ILLEGAL_NAME);
  }

  private static boolean hasCause(
      @Nullable Throwable failure, Class<? extends Exception> type, Pattern message) {
    return Causes.ofType(type, failure)
        .anyMatch(cause -> message.matcher(String.valueOf(cause.getMessage())).find());
  }

  /**
   * Returns gRPC channel credentials that look up the current bundle for each handshake, so that
   * the TLS settings can change without a new channel.
   *
   * @param current returns the current bundle. It must not change between plaintext and TLS.
   */
  public static ChannelCredentials following(Supplier<CredentialBundle> current) {
    if (current.get().context == null) {
      return InsecureChannelCredentials.create();
    }
    return NettySslContextChannelCredentials.create(
        new ReloadableSslContext(() -> Objects.requireNonNull(current.get().context)));
  }

  /**
   * Returns the HTTP/2 authority for requests to {@code endpoint}. The server's certificate is
   * verified against the host name in this authority.
   */
  public String authority(Endpoint endpoint) {
    if (authorityOverride == null) {
      return endpoint.authority();
    }
    String name =
        authorityOverride.contains(":") ? "[" + authorityOverride + "]" : authorityOverride;
    return endpoint.scheme().isSocketFile() ? name : name + ":" + endpoint.port();
  }
}
