package dev.rondo.etcd.balancer.credentials;

import dev.rondo.etcd.balancer.internal.Causes;
import dev.rondo.etcd.files.Identity;
import java.security.Security;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPublicKey;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the certificates and handshake failures for which the client has to use the JDK's TLS
 * implementation instead of Netty's BoringSSL. BoringSSL accepts no signatures by P-521 or Ed25519
 * keys, and Netty has no setting to enable them.
 */
final class BoringSslLimits {
  private static final int DIGITAL_SIGNATURE = 0; // the index among the key usages

  private BoringSslLimits() {}

  /** Returns whether the certificate has a key type that BoringSSL cannot handle. */
  static boolean needsJdkTls(X509Certificate certificate) {
    return certificate.getPublicKey() instanceof EdECPublicKey
        || (certificate.getPublicKey() instanceof ECPublicKey key
            && key.getParams().getCurve().getField().getFieldSize() == 521);
  }

  /**
   * Returns whether BoringSSL cannot present this client certificate. Besides the key types above,
   * it cannot load an RSASSA-PSS key or a key in a hardware token. It also insists on the key usage
   * digitalSignature, which etcd does not check.
   */
  static boolean needsJdkTls(Identity identity) {
    boolean[] usage = identity.certificate().getKeyUsage();
    return needsJdkTls(identity.certificate())
        || identity.key().getAlgorithm().equals("RSASSA-PSS")
        || identity.key().getFormat() == null
        || (usage != null && !usage[DIGITAL_SIGNATURE]);
  }

  /**
   * Returns whether a handshake may have failed because of a key type that BoringSSL cannot handle,
   * so that the JDK's TLS implementation may succeed.
   */
  static boolean mayExplain(@Nullable Throwable failure) {
    return Causes.ofType(Exception.class, failure).anyMatch(BoringSslLimits::isAlgorithmRejection)
        && Security.getProviders("KeyAgreement.ECDH") != null; // a custom JRE may lack ECDH
  }

  /**
   * Returns whether an exception may mean that a signature algorithm was rejected. There are two
   * cases. If the CA has the unsupported key, the trust manager rejects the CA's signature; this
   * method checks the exception's reason, because the message differs between JDKs. If the server
   * has the unsupported key, the server sends a TLS alert, which has no exception type of its own
   * and is recognized by its message.
   */
  private static boolean isAlgorithmRejection(Exception cause) {
    return cause instanceof CertPathValidatorException invalid
        ? invalid.getReason() == BasicReason.ALGORITHM_CONSTRAINED
        : String.valueOf(cause.getMessage()).contains("ALERT_HANDSHAKE_FAILURE");
  }
}
