package dev.rondo.etcd.balancer.credentials;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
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
  private static final String NAME_CONSTRAINTS = "2.5.29.30";

  private final List<X509Certificate> trusted;

  /** Each possible issuer is tried only once, so that a crafted chain cannot prolong the search. */
  private final Set<X509Certificate> untried;

  private ServerChain(X509Certificate[] chain, List<X509Certificate> trusted) {
    this.trusted = trusted;
    this.untried = new LinkedHashSet<>(trusted);
    untried.addAll(List.of(chain));
  }

  /**
   * Checks that a path from the server's certificate to a trusted certificate keeps the rules.
   *
   * @param chain the certificates that the server has sent, which the JDK has already accepted
   */
  static void check(X509Certificate[] chain, List<X509Certificate> trusted)
      throws CertificateException {
    new ServerChain(chain, trusted).extend(List.of(), chain[0]);
  }

  /** Checks {@code next} as the issuer of the last certificate in {@code below}, and continues. */
  private void extend(List<X509Certificate> below, X509Certificate next)
      throws CertificateException {
    untried.remove(next);
    checkUse(next);
    if (!below.isEmpty()) {
      checkConstraints(next, below);
    }
    if (trusted.contains(next)) {
      return;
    }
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

  private static void checkConstraints(X509Certificate ca, List<X509Certificate> below)
      throws CertificateException {
    // Certificates of version 1 have no extensions.
    int maxCasBelow = ca.getVersion() == 1 ? Integer.MAX_VALUE : ca.getBasicConstraints();
    require(maxCasBelow >= 0, ca, "is not a CA");
    require(below.size() - 1 <= maxCasBelow, ca, "has a path length limit that the chain exceeds");
    require(permitsNames(ca, below.get(0)), ca, "has name constraints that exclude the server");
  }

  private static boolean permitsNames(X509Certificate ca, X509Certificate server) {
    byte[] extension = ca.getExtensionValue(NAME_CONSTRAINTS);
    if (extension == null) {
      return true;
    }
    // The JDK returns the extension inside an OCTET STRING, so skip that tag and its length.
    int header = 2 + (extension[1] < 0 ? extension[1] & 0x7f : 0);
    var selector = new X509CertSelector();
    try {
      selector.setNameConstraints(Arrays.copyOfRange(extension, header, extension.length));
    } catch (IOException e) {
      return false;
    }
    return selector.match(server);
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
