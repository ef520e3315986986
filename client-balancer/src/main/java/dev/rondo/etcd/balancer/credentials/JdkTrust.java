package dev.rondo.etcd.balancer.credentials;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.X509TrustManager;

/** Checks certificates against the JDK's trust store, outside a handshake. */
public final class JdkTrust {
  /** The key exchange algorithm that the JDK passes to trust managers for TLS 1.3. */
  private static final String ANY_KEY_EXCHANGE = "UNKNOWN";

  private JdkTrust() {}

  /**
   * Returns whether a CA in the JDK's trust store has issued this server certificate. May block,
   * because it may have to read the trust store.
   *
   * @param chain the server's certificate, followed by the rest of its chain; must not be empty
   */
  public static boolean accepts(List<X509Certificate> chain) {
    try {
      var jdk = (X509TrustManager) UnderscoreTrustManager.trusting(List.of());
      if (jdk.getAcceptedIssuers().length == 0) {
        return false; // the check would throw an unchecked exception
      }
      jdk.checkServerTrusted(chain.toArray(X509Certificate[]::new), ANY_KEY_EXCHANGE);
      return true;
    } catch (GeneralSecurityException | IOException e) {
      return false; // also if the trust store cannot be read
    }
  }
}
