package dev.rondo.etcd.balancer.credentials;

import dev.rondo.etcd.balancer.internal.Causes;
import java.security.Security;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPublicKey;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes what needs the JDK's TLS. Netty's BoringSSL accepts no signatures by P-521 or Ed25519
 * keys, and has no setting for them.
 */
final class BoringSslLimits {
  /**
   * The server's alert for its own key, and the trust manager's text for that of an issuer. Neither
   * has a type.
   */
  private static final Pattern FAILURE =
      Pattern.compile("ALERT_HANDSHAKE_FAILURE|constraints check failed on signature algorithm");

  private BoringSslLimits() {}

  static boolean exclude(X509Certificate certificate) {
    return certificate.getPublicKey() instanceof EdECPublicKey
        || (certificate.getPublicKey() instanceof ECPublicKey key
            && key.getParams().getCurve().getField().getFieldSize() == 521);
  }

  /** Returns whether the JDK may succeed where this handshake has failed. */
  static boolean mayExplain(@Nullable Throwable failure) {
    return Causes.ofType(Exception.class, failure)
            .anyMatch(cause -> FAILURE.matcher(String.valueOf(cause.getMessage())).find())
        && Security.getProviders("KeyAgreement.ECDH") != null; // a runtime image may lack it
  }
}
