package dev.rondo.etcd.balancer.credentials;

import dev.rondo.etcd.balancer.internal.Causes;
import java.security.Security;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPublicKey;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes what needs the JDK's TLS. Netty's BoringSSL accepts no signatures by P-521 or Ed25519
 * keys, and has no setting for them.
 */
final class BoringSslLimits {
  private BoringSslLimits() {}

  static boolean exclude(X509Certificate certificate) {
    return certificate.getPublicKey() instanceof EdECPublicKey
        || (certificate.getPublicKey() instanceof ECPublicKey key
            && key.getParams().getCurve().getField().getFieldSize() == 521);
  }

  /** Returns whether the JDK may succeed where this handshake has failed. */
  static boolean mayExplain(@Nullable Throwable failure) {
    return Causes.ofType(Exception.class, failure).anyMatch(BoringSslLimits::refusesAlgorithm)
        && Security.getProviders("KeyAgreement.ECDH") != null; // a runtime image may lack it
  }

  /**
   * The trust manager refuses the signature of an issuer, in words that differ between JDKs. For
   * its own key, the server sends an alert, which has no type.
   */
  private static boolean refusesAlgorithm(Exception cause) {
    return cause instanceof CertPathValidatorException invalid
        ? invalid.getReason() == BasicReason.ALGORITHM_CONSTRAINED
        : String.valueOf(cause.getMessage()).contains("ALERT_HANDSHAKE_FAILURE");
  }
}
