package dev.rondo.etcd.balancer.channel;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.credentials.CredentialBundle;
import dev.rondo.etcd.balancer.dns.HostLookup;
import dev.rondo.etcd.balancer.endpoint.EndpointFailure;
import dev.rondo.etcd.balancer.internal.Causes;
import io.netty.channel.ConnectTimeoutException;
import java.net.ConnectException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The well-known reasons why an endpoint cannot be reached, and what helps against each. The first
 * that matches counts.
 */
enum FailureKind {
  PROXY_DOWN(false, "Check that the proxy runs there"),
  PROXY_DENIES(true, "Correct httpProxy(...) or the rules of the proxy"),
  REFUSED(false, "Check that etcd runs there; its client port is usually 2379"),
  UNRESPONSIVE(false, "Check the address, the firewall and the member"),
  UNKNOWN_HOST(true, "Correct the host name, or wait for it with awaitReady(...)"),
  WRONG_SCHEME(true, "Change the scheme of the endpoints"),
  NOT_ETCD(true, "Use one of etcd's --advertise-client-urls"),
  EXPIRED(true, "Renew the certificate of the server, or correct the clock"),
  WRONG_NAME(true, "Use a host that the certificate names, or set Tls.Builder.serverName(...)"),
  UNTRUSTED(true, "Give the CA of the cluster to Tls.Builder.trust(...)"),
  CLIENT_REFUSED(true, "Give a certificate that the server trusts to Tls.Builder.identity(...)");

  /** A proxy sends these while the members behind it start. */
  private static final Pattern PROXY_ERROR = Pattern.compile("HTTP status code (5\\d\\d|429)");

  private static final Pattern PROXY_DENIAL = Pattern.compile("CONNECT failed with status 40[137]");

  private static final Pattern NAME_MISMATCH =
      Pattern.compile("No subject alternative|No name matching");

  private final boolean isMisconfiguration;
  private final String advice;

  FailureKind(boolean isMisconfiguration, String advice) {
    this.isMisconfiguration = isMisconfiguration;
    this.advice = advice;
  }

  /** Returns whether waiting does not mend this failure. */
  static boolean isMisconfiguration(EndpointFailure failure) {
    return of(failure).filter(kind -> kind.isMisconfiguration).isPresent();
  }

  /** Returns what helps against this failure, if that is known. */
  static Optional<String> advice(EndpointFailure failure) {
    return of(failure).map(kind -> kind.advice);
  }

  private static Optional<FailureKind> of(EndpointFailure failure) {
    return Stream.of(values()).filter(kind -> kind.matches(failure)).findFirst();
  }

  boolean matches(EndpointFailure failure) {
    String reason = failure.reason();
    return switch (this) {
      case PROXY_DOWN -> REFUSED.matches(failure) && reason.contains(HttpProxy.THROUGH);
      case PROXY_DENIES -> PROXY_DENIAL.matcher(reason).find();
      case REFUSED ->
          isCausedBy(ConnectException.class, failure)
              && !isCausedBy(ConnectTimeoutException.class, failure);
      case UNRESPONSIVE -> reason.startsWith(AddressAttempt.NOT_ANSWERED.getDescription());
      case UNKNOWN_HOST -> failure.cause().filter(HostLookup::isNoSuchName).isPresent();
      case WRONG_SCHEME -> reason.startsWith(SchemeProbe.EXPECTS);
      case NOT_ETCD -> failure.code() == Code.NOT_ETCD && !PROXY_ERROR.matcher(reason).find();
      case EXPIRED ->
          isCausedBy(CertificateExpiredException.class, failure)
              || isCausedBy(CertificateNotYetValidException.class, failure);
      case WRONG_NAME -> NAME_MISMATCH.matcher(reason).find();
      case UNTRUSTED -> isCausedBy(CertificateException.class, failure);
      case CLIENT_REFUSED ->
          failure.cause().filter(CredentialBundle::isAboutOurCertificate).isPresent();
    };
  }

  private static boolean isCausedBy(Class<? extends Throwable> type, EndpointFailure failure) {
    return Causes.ofType(type, failure.cause().orElse(null)).findAny().isPresent();
  }
}
