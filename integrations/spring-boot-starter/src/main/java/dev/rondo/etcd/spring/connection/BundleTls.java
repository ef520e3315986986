package dev.rondo.etcd.spring.connection;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.Tls;
import org.springframework.boot.autoconfigure.ssl.PropertiesSslBundle;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/** The TLS settings that {@code rondo.etcd.ssl} and its SSL bundle describe. */
public final class BundleTls {
  private final EtcdProperties.Ssl ssl;
  private final SslBundles bundles;

  public BundleTls(EtcdProperties.Ssl ssl, SslBundles bundles) {
    this.ssl = ssl;
    this.bundles = bundles;
  }

  /** Reads the bundle from {@code spring.ssl.bundle.*}, for the time before beans exist. */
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

  /** Gives {@code connection} each new version of the bundle. */
  public void keepCurrent(Connection connection) {
    if (ssl.bundle() != null) {
      bundles.addBundleUpdateHandler(ssl.bundle(), updated -> connection.replaceTls(current()));
    }
  }

  /** Gives the bundle to a connection that was opened before Spring watched the bundle's files. */
  public void catchUp(Connection connection) {
    if (ssl.bundle() != null) {
      connection.replaceTls(current());
    }
  }

  Tls current() {
    Tls.Builder tls = Tls.builder();
    if (ssl.bundle() != null) {
      tls.sslContext(bundle(ssl.bundle()).createSslContext());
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
    SslBundle bundle = bundles.getBundle(name);
    if (bundle.getOptions().isSpecified()) { // an SSLContext would drop them silently
      throw new EtcdConfigurationException(
          "rondo.etcd.ssl.bundle refers to a bundle with options that the client cannot apply."
              + " Remove options.ciphers and options.enabled-protocols from the bundle");
    }
    return bundle;
  }
}
