package dev.rondo.etcd.testing;

import io.netty.pkitesting.CertificateBuilder;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;

/** The kind of key in one of the {@link Certificates}. */
public enum KeyAlgorithm {
  /** ECDSA on the curve P-256. */
  P_256("EC", 256, "SHA256withECDSA"),
  /** ECDSA on the curve P-521, as with {@code etcd --auto-tls}. */
  P_521("EC", 521, "SHA384withECDSA"),
  /** EdDSA on Curve25519. */
  ED25519("Ed25519", 255, "Ed25519");

  private final String jdkName;
  private final int bits;
  private final String signature;

  KeyAlgorithm(String jdkName, int bits, String signature) {
    this.jdkName = jdkName;
    this.bits = bits;
    this.signature = signature;
  }

  /**
   * Returns how a CA with this key signs. For P-521, Netty would choose SHA-512, which it lacks.
   */
  String signature() {
    return signature;
  }

  /** Returns a builder with a new key. */
  CertificateBuilder newCertificate() {
    try {
      var generator = KeyPairGenerator.getInstance(jdkName);
      generator.initialize(bits);
      return new CertificateBuilder()
          .algorithm(
              this == ED25519
                  ? CertificateBuilder.Algorithm.ed25519
                  : CertificateBuilder.Algorithm.ecp256)
          .keyPair(generator.generateKeyPair());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot make a key for " + this, e);
    }
  }
}
