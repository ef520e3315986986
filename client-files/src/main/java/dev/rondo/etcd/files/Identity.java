package dev.rondo.etcd.files;

import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A certificate and its private key.
 *
 * @param key the private key
 * @param chain the certificate, followed by the certificates of its issuers
 */
public record Identity(PrivateKey key, List<X509Certificate> chain) {
  public Identity {
    chain = List.copyOf(chain);
  }

  /**
   * Returns an identity made of {@code key} and the first certificate that matches it, or empty if
   * no certificate does.
   *
   * @param certificates the key's certificate and its issuers, in any order
   */
  public static Optional<Identity> of(PrivateKey key, List<X509Certificate> certificates) {
    return certificates.stream()
        .filter(certificate -> KeyPairs.belongTogether(key, certificate.getPublicKey()))
        .findFirst()
        .map(own -> new Identity(key, chain(own, certificates)));
  }

  /**
   * Returns {@code own}, then all certificates of its issuer, then those of their issuers, and so
   * on. An issuer that was renewed or cross-signed has several certificates, and only the peer
   * knows which of them leads to a CA that it trusts.
   */
  private static List<X509Certificate> chain(X509Certificate own, List<X509Certificate> all) {
    List<X509Certificate> chain = new ArrayList<>(List.of(own));
    for (int i = 0; i < chain.size(); i++) {
      var issuer = chain.get(i).getIssuerX500Principal();
      for (X509Certificate other : all) {
        if (other.getSubjectX500Principal().equals(issuer) && !chain.contains(other)) {
          chain.add(other);
        }
      }
    }
    return chain;
  }

  /** Returns the key's own certificate. */
  public X509Certificate certificate() {
    return chain.get(0);
  }

  /** Omits the private key. */
  @Override
  public String toString() {
    return "Identity[" + certificate().getSubjectX500Principal() + "]";
  }
}
