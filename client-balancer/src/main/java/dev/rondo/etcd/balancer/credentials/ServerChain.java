package dev.rondo.etcd.balancer.credentials;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Applies the rules that Go, and therefore {@code etcdctl}, has in addition to the JDK's. The JDK
 * takes only the name and the key from a trusted certificate, and ignores its dates and
 * constraints. It also accepts SHA-1 signatures, and CAs that are not meant for servers.
 *
 * <p>The JDK does not reveal which path it has verified, so this class searches for a path again.
 * One instance checks one chain.
 */
final class ServerChain {
  private final List<X509Certificate> trusted;
  private final ServerNames names;

  /**
   * Each certificate from the server is tried once, so that a crafted chain cannot prolong the
   * search.
   */
  private final Set<X509Certificate> untried;

  private ServerChain(X509Certificate[] chain, List<X509Certificate> trusted, ServerNames names) {
    this.trusted = trusted;
    this.names = names;
    this.untried = new LinkedHashSet<>(trusted);
    untried.addAll(List.of(chain));
  }

  /**
   * Checks that a path from the server's certificate to a trusted certificate keeps the rules.
   *
   * @param chain the certificates that the server has sent, which the JDK has already accepted
   */
  static void check(X509Certificate[] chain, List<X509Certificate> trusted, ServerNames names)
      throws CertificateException {
    new ServerChain(chain, trusted, names).extend(List.of(), chain[0]);
  }

  /** Checks {@code next} as the issuer of the last certificate in {@code below}, and continues. */
  private void extend(List<X509Certificate> below, X509Certificate next)
      throws CertificateException {
    checkUse(next);
    if (!below.isEmpty()) {
      checkConstraints(next, below);
    }
    if (trusted.contains(next)) {
      return;
    }
    untried.remove(next);
    require(!next.getSigAlgName().startsWith("SHA1"), next, "is signed with SHA-1");
    List<X509Certificate> path = Stream.concat(below.stream(), Stream.of(next)).toList();
    List<CertificateException> failures = new ArrayList<>();
    for (X509Certificate issuer : List.copyOf(untried)) {
      if (untried.contains(issuer) && hasSigned(issuer, next)) {
        try {
          extend(path, issuer);
          return;
        } catch (CertificateException e) {
          failures.add(e);
        }
      }
    }
    throw failures.isEmpty() ? rejected(next, "has no trusted issuer") : failures.get(0);
  }

  private static boolean hasSigned(X509Certificate issuer, X509Certificate certificate) {
    if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
      return false;
    }
    try {
      certificate.verify(issuer.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  private static void checkUse(X509Certificate certificate) throws CertificateException {
    try {
      certificate.checkValidity();
    } catch (CertificateException e) {
      String dates =
          "is valid only from "
              + certificate.getNotBefore().toInstant()
              + " until "
              + certificate.getNotAfter().toInstant();
      throw new CertificateExpiredException(describe(certificate, dates));
    }
    require(
        ExtendedKeyUsage.SERVER_AUTH.isAllowedBy(certificate),
        certificate,
        "lacks the extended key usage serverAuth");
    require(
        !certificate.hasUnsupportedCriticalExtension(),
        certificate,
        "has an unknown critical extension");
  }

  private void checkConstraints(X509Certificate ca, List<X509Certificate> below)
      throws CertificateException {
    // Certificates of version 1 have no extensions.
    int maxCasBelow = ca.getVersion() == 1 ? Integer.MAX_VALUE : ca.getBasicConstraints();
    require(maxCasBelow >= 0, ca, "is not a CA");
    require(below.size() - 1 <= maxCasBelow, ca, "has a path length limit that the chain exceeds");
    require(names.arePermittedBy(ca), ca, "has name constraints that exclude the server");
  }

  private static void require(boolean holds, X509Certificate certificate, String otherwise)
      throws CertificateException {
    if (!holds) {
      throw rejected(certificate, otherwise);
    }
  }

  private static CertificateException rejected(X509Certificate certificate, String reason) {
    return new CertificateException(describe(certificate, reason));
  }

  private static String describe(X509Certificate certificate, String fault) {
    return "the certificate " + certificate.getSubjectX500Principal() + " " + fault;
  }
}
