package dev.rondo.etcd.balancer.credentials;

import dev.rondo.etcd.files.Identity;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Optional;

/** Says why a server may have rejected the client certificate. The TLS alert gives no reason. */
final class ClientCertificateDiagnosis {
  private ClientCertificateDiagnosis() {}

  /** Describes the certificate's fault or, if the client can see none, gives the issuer. */
  static String of(Identity identity, Instant now) {
    X509Certificate own = identity.certificate();
    return "the client certificate "
        + own.getSubjectX500Principal()
        + " "
        + fault(identity, now).orElse("was issued by " + own.getIssuerX500Principal());
  }

  /** Returns a fault in the dates or the extended key usage, if there is one. */
  private static Optional<String> fault(Identity identity, Instant now) {
    X509Certificate own = identity.certificate();
    Instant from = own.getNotBefore().toInstant();
    Instant until = own.getNotAfter().toInstant();
    if (now.isAfter(until)) {
      return Optional.of("was valid until " + until);
    }
    if (now.isBefore(from)) {
      return Optional.of("is not valid before " + from);
    }
    return identity.chain().stream()
        .filter(certificate -> !ExtendedKeyUsage.CLIENT_AUTH.isAllowedBy(certificate))
        .findFirst()
        .map(
            restricted ->
                restricted.equals(own)
                    ? ""
                    : "is from the CA " + restricted.getSubjectX500Principal() + ", which ")
        .map(issuer -> issuer + "lacks the extended key usage clientAuth");
  }
}
