package dev.rondo.etcd.balancer.credentials;

import dev.rondo.etcd.balancer.endpoint.ClientCertificate;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;

/**
 * A client certificate and its private key.
 *
 * @param key the private key
 * @param chain the client certificate, followed by the CA certificates in its chain
 */
public record Identity(PrivateKey key, List<X509Certificate> chain) {
  public Identity {
    chain = List.copyOf(chain);
  }

  /** Returns the client certificate. */
  public X509Certificate certificate() {
    return chain.get(0);
  }

  /** Returns the certificate's subject and expiry time, in the form that the public API exposes. */
  ClientCertificate summary() {
    return new ClientCertificate(
        certificate().getSubjectX500Principal().getName(), certificate().getNotAfter().toInstant());
  }

  /**
   * Describes the certificate for an error message. The text has the subject, and says whether the
   * certificate has expired or is not yet valid. If neither applies, it gives the issuer.
   */
  String describe(Instant now) {
    X509Certificate ours = certificate();
    String who = "the client certificate " + ours.getSubjectX500Principal();
    Instant from = ours.getNotBefore().toInstant();
    Instant until = ours.getNotAfter().toInstant();
    if (now.isAfter(until)) {
      return who + " was valid until " + until;
    }
    if (now.isBefore(from)) {
      return who + " is not valid before " + from;
    }
    return who + " was issued by " + ours.getIssuerX500Principal();
  }

  /** Omits the private key. */
  @Override
  public String toString() {
    return "Identity[" + certificate().getSubjectX500Principal() + "]";
  }
}
