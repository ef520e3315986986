package dev.rondo.etcd.balancer.credentials;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.IDN;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Verifies a server with the JDK's trust manager, and then with the stricter rules of {@code
 * etcdctl}: those of {@link ServerChain}, and a match of the host with a subject alternative name.
 *
 * <p>The JDK rejects a host name with an underscore even if the certificate includes it. For such a
 * host, the JDK verifies only the chain, and the certificate must list exactly that name.
 */
final class ServerTrustManager extends X509ExtendedTrustManager {
  /**
   * Matches a host name with an underscore. The name may be followed by a port, because gRPC cannot
   * parse such a name and therefore does not remove the port.
   */
  private static final Pattern WITH_UNDERSCORE =
      Pattern.compile("([\\w.-]*_[\\w.-]*?)\\.?(:\\d+)?");

  private final X509ExtendedTrustManager jdk;

  private ServerTrustManager(X509ExtendedTrustManager jdk) {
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
        ? new ServerTrustManager(extended)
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

  /**
   * Checks a host that the JDK has accepted. The JDK also accepts a common name in place of subject
   * alternative names, and a wildcard for part of a label.
   */
  private static void checkHost(String host, ServerNames names) throws CertificateException {
    if (!NetUtil.isValidIpV4Address(host) && !NetUtil.isValidIpV6Address(host)) {
      String name = IDN.toASCII(host).replaceFirst("\\.$", "");
      names.require(name, name.replaceFirst("[^.]*", "*"));
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    var names = new ServerNames(chain[0]);
    Matcher underscored = WITH_UNDERSCORE.matcher(engine.getPeerHost());
    if (underscored.matches()) {
      jdk.checkServerTrusted(chain, authType);
      names.require(underscored.group(1));
    } else {
      jdk.checkServerTrusted(chain, authType, engine);
      checkHost(engine.getPeerHost(), names);
    }
    ServerChain.check(chain, List.of(jdk.getAcceptedIssuers()), names);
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
