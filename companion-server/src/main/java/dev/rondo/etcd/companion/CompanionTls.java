package dev.rondo.etcd.companion;

import dev.rondo.etcd.companion.rpc.ServerTls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings with which members serve clients: the server certificate and, for mutual TLS
 * (mTLS), the CA that signs client certificates. All files are in PEM format. Private keys must be
 * unencrypted, in PKCS#8, PKCS#1 or SEC 1 format.
 *
 * <pre>{@code
 * CompanionTls.builder()
 *     .identity(Path.of("server.pem"), Path.of("server.key"))
 *     .clientCa(Path.of("ca.pem"))
 *     .build()
 * }</pre>
 *
 * <p>Pass the result to {@link CompanionClusterBuilder#tls}. This class is immutable.
 */
public final class CompanionTls {
  /** The files of a certificate chain and its private key. */
  record IdentityPaths(Path certificate, Path key) {
    static IdentityPaths of(Path certificate, Path key) {
      return new IdentityPaths(readable(certificate), readable(key));
    }
  }

  private final @Nullable IdentityPaths shared;
  private final @Nullable Path clientCa;

  private CompanionTls(Builder builder) {
    this.shared = builder.shared;
    this.clientCa = builder.clientCa;
  }

  /** Returns a builder that has no certificates yet. */
  public static Builder builder() {
    return new Builder();
  }

  /** Returns the TLS settings of one member, with its own certificate if it has one. */
  ServerTls of(String member, @Nullable IdentityPaths own) {
    var identityPaths = own == null ? shared : own;
    if (identityPaths == null) {
      throw new IllegalStateException(
          "member "
              + member
              + " has no certificate; call identity() on the member's options, or on"
              + " CompanionTls.Builder to set one certificate for all members");
    }
    return ServerTls.read(
        identityPaths.certificate(), identityPaths.key(), Optional.ofNullable(clientCa));
  }

  private static Path readable(Path file) {
    if (!Files.isReadable(file)) {
      throw new IllegalArgumentException(
          "cannot read " + file + "; check that the file exists and is readable");
    }
    return file;
  }

  @Override
  public String toString() {
    return "CompanionTls[identity=" + shared + ", clientCa=" + clientCa + "]";
  }

  /** A builder for {@link CompanionTls}. A builder is not thread-safe. */
  public static final class Builder {
    private @Nullable IdentityPaths shared;
    private @Nullable Path clientCa;

    private Builder() {}

    /**
     * Sets the server certificate and its private key for all members that do not have {@linkplain
     * CompanionMemberOptions#identity their own certificate}. The certificate must be valid for the
     * addresses of all those members.
     */
    public Builder identity(Path certificate, Path key) {
      this.shared = IdentityPaths.of(certificate, key);
      return this;
    }

    /**
     * Enables mutual TLS: clients must present a certificate that is signed by one of the
     * certificate authorities in the given PEM file.
     */
    public Builder clientCa(Path authorities) {
      this.clientCa = readable(authorities);
      return this;
    }

    /** Returns the settings. */
    public CompanionTls build() {
      return new CompanionTls(this);
    }

    @Override
    public String toString() {
      return "CompanionTls.Builder[identity=" + shared + ", clientCa=" + clientCa + "]";
    }
  }
}
