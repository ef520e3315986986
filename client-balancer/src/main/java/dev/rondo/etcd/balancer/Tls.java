package dev.rondo.etcd.balancer;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.internal.UrlText;
import dev.rondo.etcd.balancer.credentials.CredentialBundle;
import dev.rondo.etcd.balancer.credentials.FileBacked;
import dev.rondo.etcd.balancer.grpc.NettySslContext;
import dev.rondo.etcd.balancer.internal.ConnectionLog;
import dev.rondo.etcd.files.CertificateFile;
import dev.rondo.etcd.files.FilePassword;
import dev.rondo.etcd.files.Identity;
import dev.rondo.etcd.files.IdentityFiles;
import dev.rondo.etcd.files.Pkcs12;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings for all endpoints of a connection: which servers to trust, and which client
 * certificate to present for mutual TLS (mTLS). Pass them to {@link ConnectionBuilder#tls}.
 * Immutable.
 *
 * <pre>{@code
 * Tls tls = Tls.builder()
 *     .trust(Path.of("ca.pem"))
 *     .identity(Path.of("client.pem"), Path.of("client.key"))
 *     .build();
 * }</pre>
 *
 * <p>The builder reads files immediately, and its methods throw if a file cannot be used. An open
 * connection checks the files for changes {@linkplain Builder#reloadEvery every 10 s} by default.
 * After a change, the client uses the new files for new TCP connections, and replaces the existing
 * TCP connections one by one without failing any call. The changed files may be unreadable or may
 * not match, for example if the certificate is new but the key is still the old one. In that case,
 * the client keeps the previous credentials, logs one warning, and continues to check the files.
 *
 * <p>Encrypted private keys, key stores and trust stores need a password. If you read that password
 * from a file, you do not have to trim it. If a password does not open its key or store, the client
 * tries again without trailing line breaks and without a leading byte order mark.
 *
 * <p>Each endpoint's certificate is verified against the host in the endpoint's URL, unless {@link
 * Builder#serverName} sets one name for all endpoints. {@link DnsSrv} has a stricter rule for SRV
 * targets outside its domain. A host name that contains an underscore must appear literally in the
 * certificate, because wildcards do not match it. Such host names do not work with {@link
 * Builder#sslContext} or {@link Builder#nettyContext}.
 */
public final class Tls {
  private static final Tls SYSTEM = builder().build();

  private final @Nullable FileBacked<List<X509Certificate>> trusted;
  private final @Nullable FileBacked<Identity> identity;
  private final @Nullable SSLContext context;
  private final @Nullable NettySslContext nettyContext;
  private final @Nullable String serverName;
  private final Duration reloadEvery;

  private Tls(Builder builder) {
    this.trusted = builder.trusted;
    this.identity = builder.identity;
    this.context = builder.context;
    this.nettyContext = builder.nettyContext;
    this.serverName = builder.serverName;
    this.reloadEvery = builder.reloadEvery;
  }

  /** Returns the default for {@code https}: the JDK's trust store, and no client certificate. */
  public static Tls system() {
    return SYSTEM;
  }

  /** Returns a builder that starts with the settings of {@link #system}. */
  public static Builder builder() {
    return new Builder();
  }

  /** Returns the trusted certificates; null for the JDK's trust store. */
  @Nullable FileBacked<List<X509Certificate>> trusted() {
    return trusted;
  }

  /** Returns the client certificate and its key; null if there is none. */
  @Nullable FileBacked<Identity> identity() {
    return identity;
  }

  /**
   * Returns whether all servers are verified against one configured name, instead of their own host
   * names.
   */
  boolean hasServerName() {
    return serverName != null;
  }

  /** Returns how often to check the files; empty if there are none, or if reloading is disabled. */
  Optional<Duration> reloadEvery() {
    boolean hasFiles =
        (trusted != null && !trusted.files().isEmpty())
            || (identity != null && !identity.files().isEmpty());
    return hasFiles && !reloadEvery.isZero() ? Optional.of(reloadEvery) : Optional.empty();
  }

  /** Creates credentials from these settings, using the file contents that the builder has read. */
  CredentialBundle bundle() {
    if (nettyContext != null) {
      return CredentialBundle.tls(nettyContext.context(), serverName);
    }
    if (context != null) {
      return CredentialBundle.tls(context, serverName);
    }
    return CredentialBundle.tls(
        trusted == null ? List.of() : trusted.value(),
        identity == null ? null : identity.value(),
        serverName);
  }

  /** Returns a summary of the settings that contains no keys or certificates. */
  @Override
  public String toString() {
    return "Tls[" + describeCredentials() + ", serverName=" + serverName + "]";
  }

  private String describeCredentials() {
    if (context != null || nettyContext != null) {
      return context != null ? "sslContext" : "nettyContext";
    }
    String trust = trusted == null ? "system" : trusted.value().size() + " certificates";
    return "trust=" + trust + ", identity=" + (identity != null);
  }

  /** Builds {@link Tls} settings. Not thread-safe. */
  public static final class Builder {
    private static final Duration SHORTEST_RELOAD = Duration.ofMillis(100);
    private static final Pattern HOST_NAME = Pattern.compile("[\\p{L}\\p{M}\\p{N}._-]+");

    private @Nullable FileBacked<List<X509Certificate>> trusted;
    private @Nullable FileBacked<Identity> identity;
    private @Nullable SSLContext context;
    private @Nullable NettySslContext nettyContext;
    private @Nullable String serverName;
    private Duration reloadEvery = Duration.ofSeconds(10);

    private Builder() {}

    private static boolean isIpV6Address(String name) {
      try {
        return name.contains(":") && new URI("//[" + name + "]").getHost() != null;
      } catch (URISyntaxException e) {
        return false;
      }
    }

    /** Trusts only the certificates in {@code file}; see {@link #trust(Path...)}. */
    public Builder trust(Path file) {
      return trust(new Path[] {file});
    }

    /**
     * Trusts only the certificates in {@code files}, instead of the JDK's trust store. If you call
     * {@code trust} or {@link #trustStore} more than once, only the last call counts, and the
     * client logs a warning that lists the replaced files.
     *
     * @param files at least one file, each with one or more certificates in PEM, DER or PKCS#7
     *     format
     * @throws IllegalArgumentException if a file cannot be read or contains no certificate
     */
    public Builder trust(Path... files) {
      requireNonNull(files, "files");
      if (files.length == 0) {
        throw new IllegalArgumentException("trust must be given at least one file");
      }
      List<Path> all = Stream.of(files).map(file -> Required.file("trust", file)).toList();
      return trustOnly(FileBacked.read(all, contents -> CertificateFile.readAll(all, contents)));
    }

    /**
     * Trusts only these certificates, which the application has loaded itself. They replace the
     * certificates from any earlier call of {@code trust} or {@link #trustStore}.
     *
     * @throws IllegalArgumentException if {@code certificates} is empty
     */
    public Builder trust(Collection<X509Certificate> certificates) {
      if (requireNonNull(certificates, "certificates").isEmpty()) {
        throw new IllegalArgumentException("trust must be given at least one certificate");
      }
      trusted = FileBacked.fixed(List.copyOf(certificates));
      return this;
    }

    /**
     * Trusts only the certificates in this PEM text, for example from an environment variable or a
     * secret manager. They replace any certificates that were trusted earlier. To rotate them, call
     * {@link Connection#replaceTls}.
     *
     * @param text one or more PEM blocks. Indentation, the kind of line break and a byte order mark
     *     do not matter.
     * @throws IllegalArgumentException if the text contains no certificate, or a damaged one
     */
    public Builder trustPem(String text) {
      return trust(
          CertificateFile.parse("the argument of trustPem", Required.pem("trustPem", text)));
    }

    private Builder trustOnly(FileBacked<List<X509Certificate>> next) {
      if (trusted != null && !next.files().containsAll(trusted.files())) {
        ConnectionLog.get()
            .warn(
                "{} is trusted instead of {}: to trust both, pass all files to a single trust(...) call",
                next.files(),
                trusted.files());
      }
      trusted = next;
      return this;
    }

    /**
     * Trusts only the certificates that are marked as trusted in a PKCS#12 trust store. They
     * replace the certificates from any earlier call of this method or of {@link #trust(Path...)}.
     *
     * @param file a PKCS#12 file, as created by {@code keytool -importcert}
     * @param password the file's password. The client keeps a copy in order to reload the file.
     * @throws IllegalArgumentException if the file cannot be read, the password is wrong, or the
     *     file contains no trusted certificate
     */
    public Builder trustStore(Path file, char[] password) {
      var own = new FilePassword(Required.value("the password of trustStore", password));
      return trustOnly(
          FileBacked.read(
              List.of(Required.file("trustStore", file)),
              contents -> own.open(each -> Pkcs12.trusted(file, contents.get(0), each))));
    }

    /**
     * Sets the client certificate for mutual TLS.
     *
     * @param chain a file with the client certificate and its issuer certificates, in any order, in
     *     PEM, DER or PKCS#7 format
     * @param key a PEM file with the unencrypted private key: {@code BEGIN PRIVATE KEY}, {@code
     *     BEGIN RSA PRIVATE KEY} or {@code BEGIN EC PRIVATE KEY}. It may be the same file as {@code
     *     chain}.
     * @throws IllegalArgumentException if a file cannot be read, or if the key does not match the
     *     certificate
     */
    public Builder identity(Path chain, Path key) {
      return identity(chain, key, null);
    }

    /**
     * Sets the client certificate for mutual TLS, with an encrypted private key.
     *
     * @param chain a file with the client certificate and its issuer certificates, in any order, in
     *     PEM, DER or PKCS#7 format
     * @param key a PEM file with the private key, either as {@code BEGIN ENCRYPTED PRIVATE KEY} or
     *     unencrypted
     * @param keyPassword the key's password, in ASCII. The client keeps a copy in order to reload
     *     the files.
     * @throws IllegalArgumentException if a file cannot be read, the password is wrong, or the key
     *     does not match the certificate
     */
    public Builder identity(Path chain, Path key, char @Nullable [] keyPassword) {
      FilePassword own = keyPassword == null ? null : new FilePassword(keyPassword);
      identity =
          FileBacked.read(
              List.of(Required.file("chain", chain), Required.file("key", key)),
              contents -> IdentityFiles.read(chain, contents.get(0), key, contents.get(1), own));
      return this;
    }

    /**
     * Sets a client certificate for mutual TLS that the application has loaded itself.
     *
     * @param chain the client certificate and its issuer certificates, in any order
     * @throws IllegalArgumentException if the key does not match the certificate
     */
    public Builder identity(Collection<X509Certificate> chain, PrivateKey key) {
      Optional<Identity> matching =
          Identity.of(requireNonNull(key, "key"), List.copyOf(requireNonNull(chain, "chain")));
      if (matching.isEmpty()) {
        throw new IllegalArgumentException("the private key does not belong to the certificate");
      }
      identity = FileBacked.fixed(matching.get());
      return this;
    }

    /**
     * Sets the client certificate for mutual TLS from PEM text, which may be formatted as for
     * {@link #trustPem}. To rotate the certificate, call {@link Connection#replaceTls}.
     *
     * @param chain the client certificate and its issuer certificates, in any order
     * @param key the unencrypted private key, in one of the forms that {@link #identity(Path,
     *     Path)} reads. It may be the same text as {@code chain}.
     * @throws IllegalArgumentException if a text is invalid, or if the key does not match the
     *     certificate. The message never includes the key.
     */
    public Builder identityPem(String chain, String key) {
      identity =
          FileBacked.fixed(
              IdentityFiles.parse(Required.pem("chain", chain), Required.pem("key", key)));
      return this;
    }

    /**
     * Sets the client certificate for mutual TLS from a PKCS#12 key store.
     *
     * @param file a PKCS#12 file with exactly one private key and its certificate chain
     * @param password the password of both the file and the key. The client keeps a copy in order
     *     to reload the file.
     * @throws IllegalArgumentException if the file cannot be read, the password is wrong, or the
     *     file does not contain exactly one key
     */
    public Builder keyStore(Path file, char[] password) {
      var own = new FilePassword(Required.value("the password of keyStore", password));
      identity =
          FileBacked.read(
              List.of(Required.file("keyStore", file)),
              contents -> own.open(each -> Pkcs12.identity(file, contents.get(0), each)));
      return this;
    }

    /**
     * Uses your own JDK {@code SSLContext} for the trusted certificates, the client certificate,
     * the protocols and the cipher suites. The client still verifies host names. It does not reload
     * the context's certificates.
     *
     * <p>To rotate certificates, pass settings with a new context to {@link Connection#replaceTls}.
     * If you instead swap certificates within one context, also invalidate its cached TLS sessions.
     * A new TCP connection that resumes an old session keeps the old client certificate, and is not
     * verified against the new CAs.
     *
     * @param context an initialized context; cannot be combined with other trust or identity
     *     settings
     */
    public Builder sslContext(@Nullable SSLContext context) {
      this.context = context;
      return this;
    }

    /**
     * Uses your own Netty context, in the same way as {@link #sslContext} uses a JDK context. Host
     * names are verified, unless the context's trust manager skips that check.
     *
     * @param context cannot be combined with {@link #sslContext}, trust or identity settings
     */
    public Builder nettyContext(NettySslContext context) {
      nettyContext = Objects.requireNonNull(context, "context");
      return this;
    }

    /**
     * Verifies the certificates of all endpoints against this name, instead of the host in each
     * URL. The name also becomes the HTTP/2 authority of all requests.
     *
     * @param name a host name or an IP address from the servers' certificates, without a port
     * @throws IllegalArgumentException if {@code name} is neither a host name nor an IP address
     */
    public Builder serverName(String name) {
      String host = Required.text("serverName", name);
      if (!HOST_NAME.matcher(host).matches() && !isIpV6Address(host)) {
        throw new IllegalArgumentException(
            "serverName must be a host name or an IP address without a port, but was "
                + UrlText.quoted(name));
      }
      serverName = host;
      return this;
    }

    /**
     * Sets how often to check whether the files have changed.
     *
     * @param interval at least 100 ms, 10 s by default; {@link Duration#ZERO} disables reloading
     */
    public Builder reloadEvery(Duration interval) {
      requireNonNull(interval, "interval");
      if (!interval.isZero() && interval.compareTo(SHORTEST_RELOAD) < 0) {
        throw new IllegalArgumentException(
            "reloadEvery must be at least "
                + DurationText.of(SHORTEST_RELOAD)
                + ", or zero to disable reloading, but was "
                + DurationText.of(interval));
      }
      reloadEvery = interval;
      return this;
    }

    /**
     * Returns the settings.
     *
     * @throws IllegalStateException if {@link #sslContext} and {@link #nettyContext} are combined
     *     with each other, or with trust or identity settings
     */
    public Tls build() {
      if (nettyContext != null && (context != null || trusted != null || identity != null)) {
        throw new IllegalStateException(
            "nettyContext cannot be combined with sslContext, trust, trustStore, identity or"
                + " keyStore; configure the certificates in the Netty context instead");
      }
      if (context != null && (trusted != null || identity != null)) {
        throw new IllegalStateException(
            "sslContext cannot be combined with trust, trustStore, identity or keyStore;"
                + " configure the certificates in the SSLContext instead");
      }
      return new Tls(this);
    }

    @Override
    public String toString() {
      return "Tls.Builder[hasIdentity=%s, serverName=%s, reloadEvery=%s]"
          .formatted(identity != null, serverName, DurationText.of(reloadEvery));
    }
  }
}
