package dev.rondo.etcd.balancer.credentials;

import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Builds an {@link Identity} from a key file and a certificate file. The certificates in the file
 * may be in any order.
 */
public final class IdentityFiles {
  private IdentityFiles() {}

  /**
   * Returns an identity made of the first key in {@code keyFile} and the first certificate in
   * {@code chainFile} that matches this key.
   *
   * @param password the key's password; null if the key is not encrypted
   */
  public static Identity read(
      Path chainFile, byte[] chain, Path keyFile, byte[] key, @Nullable FilePassword password) {
    List<X509Certificate> certificates = CertificateFile.read(chainFile, chain);
    PemKey pemKey = PemKey.read(keyFile, key, password);
    boolean isSameKind = false;
    for (X509Certificate certificate : certificates) {
      PublicKey certified = certificate.getPublicKey();
      Optional<PrivateKey> decoded = pemKey.decodeLike(certified);
      if (decoded.isPresent() && KeyPairs.belongTogether(decoded.get(), certified)) {
        return new Identity(decoded.get(), chain(certificate, certificates));
      }
      isSameKind |= decoded.isPresent();
    }
    if (isSameKind) {
      throw new IllegalArgumentException(
          "the key in "
              + keyFile
              + " does not belong to the certificate in "
              + chainFile
              + ". Pass a matching certificate and key to identity(...)");
    }
    String kind = certificates.get(0).getPublicKey().getAlgorithm();
    throw new IllegalArgumentException(
        "the key in "
            + keyFile
            + " is damaged or does not match the certificate's key type ("
            + kind
            + "). Pass a matching certificate and key to identity(...)");
  }

  /**
   * Returns the certificate chain: {@code own}, then its issuer, and so on, as far as {@code all}
   * contains the issuers.
   */
  private static List<X509Certificate> chain(X509Certificate own, List<X509Certificate> all) {
    List<X509Certificate> chain = new ArrayList<>();
    Optional<X509Certificate> next = Optional.of(own);
    while (next.isPresent()) {
      chain.add(next.get());
      var issuer = next.get().getIssuerX500Principal();
      next =
          all.stream()
              .filter(other -> other.getSubjectX500Principal().equals(issuer))
              .filter(other -> !chain.contains(other))
              .findFirst();
    }
    return chain;
  }
}
