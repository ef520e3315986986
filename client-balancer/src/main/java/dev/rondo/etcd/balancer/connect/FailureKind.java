package dev.rondo.etcd.balancer.connect;

import dev.rondo.etcd.balancer.credentials.CredentialBundle;
import dev.rondo.etcd.balancer.internal.Causes;
import dev.rondo.etcd.balancer.transport.FailureReason;
import io.grpc.Status;
import io.netty.channel.ConnectTimeoutException;
import java.net.ConnectException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.PKIXReason;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The common reasons why an endpoint cannot be reached. Each kind has a sentence of advice for
 * error messages, and says whether it is a misconfiguration.
 */
public enum FailureKind {
  PROXY_DOWN(false, "Check that the proxy is running at that address"),
  PROXY_DENIES(true, "Correct httpProxy(...) or the rules of the proxy"),
  REFUSED(false, "Check that etcd is running at that address; its client port is usually 2379"),
  UNRESPONSIVE(false, "Check the address, the firewall and the member"),
  UNKNOWN_HOST(true, "Correct the host name, or wait for it with awaitReady(...)"),
  WRONG_SCHEME(true, "Change the scheme of the endpoints"),
  NOT_ETCD(true, "Use one of etcd's --advertise-client-urls"),
  EXPIRED(true, "Renew the certificate of the server or its CA, or correct the clock"),
  WRONG_NAME(true, "Use a host name that is listed in the certificate, or set {serverName}"),
  OUTSIDE_DOMAIN(
      true,
      "Check the SRV records. To allow targets outside the domain, set"
          + " {serverName} to a name that is in every member's certificate and in no other,"
          + " or use"
          + " endpoints(...) with followMembers(...) instead of discover(...)"),
  UNTRUSTED(true, "Pass the cluster's CA certificate to {trust}"),
  WRONG_KEY_USAGE(
      true,
      "The server's certificate needs the key usage digitalSignature and the extended key usage"
          + " serverAuth"),
  /** Any other fault of the server's certificate, which the failure's description explains. */
  BAD_CERTIFICATE(true, ""),
  CLIENT_CERTIFICATE_REJECTED(
      true, "Pass a client certificate that the server trusts to {identity}"),
  /** Any other reason. There is no advice for this kind. */
  OTHER(false, "");

  private static final Pattern PROXY_DENIAL = Pattern.compile("CONNECT failed with status 40[137]");

  private static final Pattern NAME_MISMATCH =
      Pattern.compile("No subject alternative|No name matching");

  /** The messages of BoringSSL and the JDK, which have no exception types for these faults. */
  private static final Pattern KEY_USAGE =
      Pattern.compile(
          "KEY_USAGE_BIT_INCORRECT|KeyUsage does not allow|Extended key usage does not");

  private final boolean isMisconfiguration;
  private final String advice;

  FailureKind(boolean isMisconfiguration, String advice) {
    this.isMisconfiguration = isMisconfiguration;
    this.advice = advice;
  }

  /**
   * Classifies a failure by the description and the cause of its gRPC status. Kinds that the client
   * detects itself, such as {@link #UNRESPONSIVE} and {@link #WRONG_SCHEME}, are never returned
   * here.
   */
  static FailureKind of(Status failure) {
    String reason = FailureReason.of(failure);
    Throwable cause = failure.getCause();
    if (PROXY_DENIAL.matcher(reason).find()) {
      return PROXY_DENIES;
    } else if (has(ConnectException.class, cause) && !has(ConnectTimeoutException.class, cause)) {
      return REFUSED;
    } else if (cause != null && HostLookup.isNoSuchName(cause)) {
      return UNKNOWN_HOST;
    } else if (FailureReason.isForeign(failure) && !FailureReason.isHttpOutage(reason)) {
      return NOT_ETCD;
    } else if (has(CertificateExpiredException.class, cause)
        || has(CertificateNotYetValidException.class, cause)) {
      return EXPIRED;
    } else if (NAME_MISMATCH.matcher(reason).find() || CredentialBundle.isAboutIllegalName(cause)) {
      return WRONG_NAME;
    } else if (KEY_USAGE.matcher(reason).find()) {
      return WRONG_KEY_USAGE;
    } else if (has(CertificateException.class, cause)) {
      return isFromUnknownCa(cause) ? UNTRUSTED : BAD_CERTIFICATE;
    }
    return CredentialBundle.isAboutClientCertificate(cause) ? CLIENT_CERTIFICATE_REJECTED : OTHER;
  }

  /** An invalid signature means that the trusted CA has the issuer's name, but another key. */
  private static boolean isFromUnknownCa(@Nullable Throwable cause) {
    return has(CertPathBuilderException.class, cause)
        || Causes.ofType(CertPathValidatorException.class, cause)
            .map(CertPathValidatorException::getReason)
            .anyMatch(
                why -> why == PKIXReason.NO_TRUST_ANCHOR || why == BasicReason.INVALID_SIGNATURE);
  }

  private static boolean has(Class<? extends Throwable> type, @Nullable Throwable cause) {
    return Causes.ofType(type, cause).findAny().isPresent();
  }

  /** Returns whether this failure is a misconfiguration, which waiting will not fix. */
  boolean isMisconfiguration() {
    return isMisconfiguration;
  }

  /** Returns the sentence of advice to append to an error message, or empty if there is none. */
  public Optional<String> advice(TlsSettingNames names) {
    return advice.isEmpty() ? Optional.empty() : Optional.of(names.fillIn(advice));
  }

  /** Returns whether the client has rejected the server's certificate, or the reverse. */
  public boolean isAboutCertificate() {
    return this == EXPIRED
        || this == WRONG_NAME
        || this == OUTSIDE_DOMAIN
        || this == UNTRUSTED
        || this == WRONG_KEY_USAGE
        || this == BAD_CERTIFICATE
        || this == CLIENT_CERTIFICATE_REJECTED;
  }
}
