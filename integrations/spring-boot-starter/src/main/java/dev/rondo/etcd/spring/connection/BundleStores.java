package dev.rondo.etcd.spring.connection;

import static java.util.Objects.requireNonNullElse;

import dev.rondo.etcd.balancer.Tls;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslManagerBundle;
import org.springframework.boot.ssl.SslStoreBundle;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.util.StringUtils;

/**
 * Takes the CAs, the selected key and its chain out of a Spring SSL bundle, so that the client
 * checks and uses them like those from files. The bundle's own {@code SSLContext} would ignore
 * {@code key.alias}, which Spring applies only to servers.
 */
final class BundleStores {
  /** The protocols whose {@code SSLContext} enables the same TLS versions as the client. */
  private static final List<String> ALL_VERSIONS = List.of(SslBundle.DEFAULT_PROTOCOL, "TLSv1.3");

  private final String name;
  private final SslBundle bundle;

  BundleStores(String name, SslBundle bundle) {
    this.name = name;
    this.bundle = bundle;
  }

  void applyTo(Tls.Builder tls) {
    if (bundle.getOptions().isSpecified()) {
      throw new EtcdConfigurationException(
          "rondo.etcd.ssl.bundle refers to a bundle with options that the client cannot apply."
              + " Remove options.ciphers and options.enabled-protocols from the bundle");
    }
    KeyStore keyStore = load("keystore", bundle.getStores()::getKeyStore);
    KeyStore trustStore = load("truststore", bundle.getStores()::getTrustStore);
    try {
      List<String> keys = keyStore == null ? List.of() : keysOf(keyStore);
      if ((keyStore == null && trustStore == null) || hasOwnManagers()) {
        tls.sslContext(bundle.createSslContext());
      } else if (!ALL_VERSIONS.contains(bundle.getProtocol())) {
        if (keys.size() > 1) {
          throw refused("sets protocol, and has several keys. Remove protocol, and set key.alias");
        }
        tls.sslContext(bundle.createSslContext());
      } else {
        if (trustStore != null) {
          tls.trust(certificatesOf(trustStore));
        }
        if (keyStore != null
            && (!keys.isEmpty() || StringUtils.hasLength(bundle.getKey().getAlias()))) {
          setIdentity(tls, keyStore, selected(keyStore, keys));
        }
      }
    } catch (UnrecoverableKeyException e) {
      throw refused("has a key that its password does not open. Correct key.password");
    } catch (GeneralSecurityException e) {
      throw refused("cannot be read (" + e.getMessage() + "). Check its keystore and truststore");
    }
  }

  /**
   * Returns whether the application has registered the bundle with its own key or trust managers.
   */
  private boolean hasOwnManagers() {
    Class<?> standard = SslManagerBundle.from(SslStoreBundle.NONE, null).getClass();
    return !bundle.getManagers().getClass().equals(standard);
  }

  private @Nullable KeyStore load(String property, Supplier<@Nullable KeyStore> store) {
    try {
      return store.get();
    } catch (IllegalStateException e) {
      // If a property holds a malformed key, Spring takes it for a path, which an IOException
      // quotes.
      Throwable cause = NestedExceptionUtils.getMostSpecificCause(e);
      String reason =
          cause instanceof IOException ? cause.getClass().getSimpleName() : cause.getMessage();
      throw refused(
          "has a "
              + property
              + " that Spring cannot load ("
              + reason
              + "). Check the bundle's "
              + property
              + ".* properties");
    }
  }

  private static List<String> keysOf(KeyStore store) throws KeyStoreException {
    List<String> keys = new ArrayList<>();
    for (String alias : Collections.list(store.aliases())) {
      if (store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
        keys.add(alias);
      }
    }
    Collections.sort(keys);
    return keys;
  }

  private List<X509Certificate> certificatesOf(KeyStore store) throws KeyStoreException {
    List<X509Certificate> certificates = new ArrayList<>();
    for (String alias : Collections.list(store.aliases())) {
      if (store.getCertificate(alias) instanceof X509Certificate certificate) {
        certificates.add(certificate);
      }
    }
    if (certificates.isEmpty()) {
      throw refused(
          "has no certificate in its truststore. Set truststore.password, or add the CA with"
              + " keytool -importcert");
    }
    return certificates;
  }

  private String selected(KeyStore store, List<String> keys) throws KeyStoreException {
    String alias = bundle.getKey().getAlias();
    if (!StringUtils.hasLength(alias) && keys.size() == 1) {
      return keys.get(0);
    }
    if (alias == null || !store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
      throw refused("has the keys " + keys + ". Set key.alias to the one for etcd");
    }
    return alias;
  }

  private void setIdentity(Tls.Builder tls, KeyStore store, String alias)
      throws GeneralSecurityException {
    String password = bundle.getKey().getPassword();
    if (password == null) {
      password = bundle.getStores().getKeyStorePassword();
    }
    var key = (PrivateKey) store.getKey(alias, password == null ? null : password.toCharArray());
    Certificate[] chain = requireNonNullElse(store.getCertificateChain(alias), new Certificate[0]);
    try {
      tls.identity(Stream.of(chain).map(X509Certificate.class::cast).toList(), key);
    } catch (IllegalArgumentException e) {
      throw refused("cannot be used: " + e.getMessage() + ". Correct the bundle's keystore");
    }
  }

  private EtcdConfigurationException refused(String reason) {
    return new EtcdConfigurationException(
        "rondo.etcd.ssl.bundle: the SSL bundle " + name + " " + reason);
  }
}
