package dev.rondo.etcd.balancer.credentials;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Wraps the JDK's trust manager to support host names with an underscore, which the JDK rejects
 * even if the certificate includes them. For such a host, the JDK still verifies the certificate
 * chain, and this class checks that the certificate lists exactly that name. The JDK alone verifies
 * all other hosts.
 */
final class UnderscoreTrustManager extends X509ExtendedTrustManager {
  /**
   * Matches a host name with an underscore. The name may be followed by a port, because gRPC cannot
   * parse such a name and therefore does not remove the port.
   */
  private static final Pattern HOST = Pattern.compile("([\\w.-]*_[\\w.-]*?)\\.?(:\\d+)?");

  private static final int DNS_NAME = 2; // the type of a subject alternative name

  private final X509ExtendedTrustManager jdk;

  private UnderscoreTrustManager(X509ExtendedTrustManager jdk) {
    this.jdk = jdk;
  }

  /**
   * Returns a trust manager that trusts these certificates, or the JDK's trust store if the list is
   * empty.
   */
  static TrustManager trusting(List<X509Certificate> trusted)
      throws GeneralSecurityException, IOException {
    var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(trusted.isEmpty() ? null : store(trusted));
    TrustManager manager = factory.getTrustManagers()[0];
    return manager instanceof X509ExtendedTrustManager extended
        ? new UnderscoreTrustManager(extended)
        : manager;
  }

  private static KeyStore store(List<X509Certificate> trusted)
      throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    for (X509Certificate certificate : trusted) {
      store.setCertificateEntry(Integer.toString(store.size()), certificate);
    }
    return store;
  }

  private static void checkName(String host, X509Certificate certificate)
      throws CertificateException {
    List<String> names = dnsNames(certificate);
    if (names.stream().noneMatch(host::equalsIgnoreCase)) {
      throw new CertificateException(
          "No subject alternative DNS name is exactly " + host + "; the certificate has " + names);
    }
  }

  private static List<String> dnsNames(X509Certificate certificate) throws CertificateException {
    Collection<List<?>> names = certificate.getSubjectAlternativeNames();
    if (names == null) {
      return List.of();
    }
    return names.stream()
        .filter(name -> name.get(0).equals(DNS_NAME))
        .map(name -> (String) name.get(1))
        .toList();
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    Matcher host = HOST.matcher(engine.getPeerHost());
    if (host.matches()) {
      jdk.checkServerTrusted(chain, authType);
      checkName(host.group(1), chain[0]);
    } else {
      jdk.checkServerTrusted(chain, authType, engine);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    jdk.checkServerTrusted(chain, authType, socket);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    jdk.checkServerTrusted(chain, authType);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    jdk.checkClientTrusted(chain, authType, engine);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    jdk.checkClientTrusted(chain, authType, socket);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    jdk.checkClientTrusted(chain, authType);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return jdk.getAcceptedIssuers();
  }
}
