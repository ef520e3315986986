package dev.rondo.etcd.testing;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;

/** Lets a test CA stand for the public CAs. */
public final class JdkTrustStore {
  private JdkTrustStore() {}

  /**
   * Replaces the JDK's trust store with a store that has only this CA, until the result is closed.
   * TLS contexts that already exist do not change.
   */
  public static SystemProperty replaceWith(Certificates certificates) {
    Path file = certificates.ca().resolveSibling("jdk-trust.jks");
    try (InputStream pem = Files.newInputStream(certificates.ca());
        OutputStream out = Files.newOutputStream(file)) {
      KeyStore store = KeyStore.getInstance("JKS"); // can be read without its password
      store.load(null, null);
      store.setCertificateEntry(
          "ca", CertificateFactory.getInstance("X.509").generateCertificate(pem));
      store.store(out, "unused".toCharArray());
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("cannot write " + file, e);
    }
    return SystemProperty.set("javax.net.ssl.trustStore", file.toString());
  }
}
