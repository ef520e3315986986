package dev.rondo.etcd.files;

import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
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
    List<PrivateKey> readings =
        certificates.stream()
            .flatMap(certificate -> pemKey.decodeLike(certificate.getPublicKey()).stream())
            .distinct()
            .toList();
    for (PrivateKey reading : readings) { // a SEC 1 key takes its curve from the certificate
      Optional<Identity> identity = Identity.of(reading, certificates);
      if (identity.isPresent()) {
        return identity.get();
      }
    }
    String kind = certificates.get(0).getPublicKey().getAlgorithm();
    throw new IllegalArgumentException(
        "the key in "
            + keyFile
            + (readings.isEmpty()
                ? " is damaged or does not match the certificate's key type (" + kind + ")"
                : " does not belong to the certificate in " + chainFile)
            + ". Pass a matching certificate and key to identity(...)");
  }
}
