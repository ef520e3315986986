package dev.rondo.etcd.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Builds an {@link Identity} from a key and certificates, in files or as text. The certificates may
 * be in any order.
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
    return read(PemSource.of(chainFile), chain, PemSource.of(keyFile), key, password);
  }

  /** Like {@link #read(Path, byte[], Path, byte[], FilePassword)}, for unencrypted PEM text. */
  public static Identity parse(String chain, String key) {
    return read(
        PemSource.text("the chain argument of identityPem"),
        chain.getBytes(UTF_8),
        PemSource.text("the key argument of identityPem"),
        key.getBytes(UTF_8),
        null);
  }

  private static Identity read(
      PemSource chainSource,
      byte[] chain,
      PemSource keySource,
      byte[] key,
      @Nullable FilePassword password) {
    List<X509Certificate> certificates = CertificateFile.read(chainSource, chain);
    PemKey pemKey = PemKey.read(keySource, key, password);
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
            + keySource
            + (readings.isEmpty()
                ? " is damaged or does not match the certificate's key type (" + kind + ")"
                : " does not belong to the certificate in " + chainSource)
            + ". Pass a matching certificate and key to "
            + keySource.identityMethod());
  }
}
