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
 * @param chain the client certificate first, followed by those that signed it
 */
public record Identity(PrivateKey key, List<X509Certificate> chain) {
  public Identity {
    chain = List.copyOf(chain);
  }

  /** Returns the client certificate. */
  public X509Certificate certificate() {
    return chain.get(0);
  }

  /** Returns what users see of the certificate. */
  ClientCertificate summary() {
    return new ClientCertificate(
        certificate().getSubjectX500Principal().getName(), certificate().getNotAfter().toInstant());
  }

  /** Describes the owner of the certificate, and whether it has expired or is not yet valid. */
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

  /** Does not show the key. */
  @Override
  public String toString() {
    return "Identity[" + certificate().getSubjectX500Principal() + "]";
  }
}
