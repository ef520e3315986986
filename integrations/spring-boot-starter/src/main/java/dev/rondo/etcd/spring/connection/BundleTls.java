package dev.rondo.etcd.spring.connection;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.Tls;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.ssl.PropertiesSslBundle;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/**
 * Builds the client's TLS settings from {@code rondo.etcd.ssl.*} and the Spring SSL bundle that is
 * selected there, and updates the client when Spring reloads the bundle.
 */
public final class BundleTls {
  private static final Logger log = LoggerFactory.getLogger(BundleTls.class);

  private final EtcdProperties.Ssl ssl;
  private final SslBundles bundles;

  public BundleTls(EtcdProperties.Ssl ssl, SslBundles bundles) {
    this.ssl = ssl;
    this.bundles = bundles;
  }

  /**
   * Reads the bundle directly from the {@code spring.ssl.bundle.*} properties. The configuration
   * import needs this, because it connects before the {@code SslBundles} bean exists.
   */
  public static BundleTls beforeBeans(EtcdProperties.Ssl ssl, Binder binder) {
    var bundles = new DefaultSslBundleRegistry();
    String name = ssl.bundle();
    if (name != null) {
      var declared = binder.bindOrCreate("spring.ssl", SslProperties.class).getBundle();
      if (declared.getPem().containsKey(name)) {
        bundles.registerBundle(name, PropertiesSslBundle.get(declared.getPem().get(name)));
      } else if (declared.getJks().containsKey(name)) {
        bundles.registerBundle(name, PropertiesSslBundle.get(declared.getJks().get(name)));
      }
    }
    return new BundleTls(ssl, bundles);
  }

  /** Replaces the TLS settings of {@code connection} whenever Spring reloads the bundle. */
  public void keepCurrent(Connection connection) {
    if (ssl.bundle() != null) {
      bundles.addBundleUpdateHandler(ssl.bundle(), updated -> catchUp(connection));
    }
  }

  /**
   * Applies the current bundle to a connection that was opened before Spring started to watch the
   * bundle's files. The files may have changed in between.
   */
  public void catchUp(Connection connection) {
    if (ssl.bundle() == null) {
      return;
    }
    try {
      connection.replaceTls(current());
    } catch (EtcdConfigurationException e) {
      // An exception would keep Spring from calling the bundle's other update handlers.
      log.warn(
          "cannot use the reloaded SSL bundle; keeping the current certificates: {}",
          e.getMessage());
    }
  }

  Tls current() {
    Tls.Builder tls = Tls.builder();
    if (ssl.bundle() != null) {
      new BundleStores(ssl.bundle(), bundle(ssl.bundle())).applyTo(tls);
    }
    if (ssl.serverName() != null) {
      tls.serverName(ssl.serverName());
    }
    return tls.build();
  }

  private SslBundle bundle(String name) {
    if (!bundles.getBundleNames().contains(name)) {
      throw new EtcdConfigurationException(
          "rondo.etcd.ssl.bundle refers to an unknown SSL bundle. Correct the name, or declare"
              + " the bundle under spring.ssl.bundle");
    }
    return bundles.getBundle(name);
  }
}
