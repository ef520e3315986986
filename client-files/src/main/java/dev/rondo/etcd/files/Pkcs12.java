package dev.rondo.etcd.files;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/** Reads PKCS#12 files. Error messages never include the contents of a file. */
public final class Pkcs12 {
  private Pkcs12() {}

  /** Returns the certificates that are marked as trusted. The file must contain at least one. */
  public static List<X509Certificate> trusted(Path file, byte[] content, char[] password) {
    KeyStore store = load(file, content, password, "trustStore");
    List<X509Certificate> trusted = new ArrayList<>();
    try {
      for (String alias : Collections.list(store.aliases())) {
        if (store.isCertificateEntry(alias)) {
          trusted.add((X509Certificate) store.getCertificate(alias));
        }
      }
    } catch (GeneralSecurityException e) {
      throw damaged(file);
    }
    if (trusted.isEmpty()) {
      throw new IllegalArgumentException(
          file
              + " must hold certificates that are marked as trusted, but has no certificate with"
              + " that mark; add the CA certificate with keytool -importcert, which marks it");
    }
    return trusted;
  }

  /** Returns the private key with its certificate chain. The file must contain exactly one key. */
  public static Identity identity(Path file, byte[] content, char[] password) {
    KeyStore store = load(file, content, password, "keyStore");
    try {
      List<String> keys = new ArrayList<>();
      for (String alias : Collections.list(store.aliases())) {
        if (store.isKeyEntry(alias)) {
          keys.add(alias);
        }
      }
      if (keys.size() != 1) {
        throw new IllegalArgumentException(
            file
                + " must hold one private key, but has "
                + keys.size()
                + ". Pass a file with only the client's key and its certificate chain to"
                + " keyStore(...)");
      }
      return identity(file, store, keys.get(0), password);
    } catch (UnrecoverableKeyException e) {
      throw wrongPassword(file, "keyStore");
    } catch (GeneralSecurityException e) {
      throw damaged(file);
    }
  }

  private static Identity identity(Path file, KeyStore store, String alias, char[] password)
      throws GeneralSecurityException {
    Certificate[] chain = store.getCertificateChain(alias);
    if (!(store.getKey(alias, password) instanceof PrivateKey key) || chain == null) {
      throw new IllegalArgumentException(
          file
              + " does not hold a private key together with its certificate. Pass a file that has"
              + " both (openssl pkcs12 -export creates one)");
    }
    return Identity.of(key, Arrays.stream(chain).map(X509Certificate.class::cast).toList())
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "the key in "
                        + file
                        + " does not belong to its certificate. Export the file again with the"
                        + " matching key and certificate"));
  }

  private static KeyStore load(Path file, byte[] content, char[] password, String builderMethod) {
    if (Base64File.matches(content)) {
      throw new IllegalArgumentException(
          file + " must be a PKCS#12 file, but " + Base64File.REASON);
    }
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(new ByteArrayInputStream(content), password);
      return store;
    } catch (IOException e) {
      throw e.getCause() instanceof UnrecoverableKeyException
          ? wrongPassword(file, builderMethod)
          : damaged(file);
    } catch (GeneralSecurityException e) {
      throw damaged(file);
    }
  }

  private static IllegalArgumentException wrongPassword(Path file, String builderMethod) {
    return new IllegalArgumentException(
        file
            + " cannot be opened with the password that was given to "
            + builderMethod
            + "(...). Pass the password with which the file was created");
  }

  private static IllegalArgumentException damaged(Path file) {
    return new IllegalArgumentException(
        file
            + " is not a PKCS#12 file, or is damaged. Pass PEM files to trust(...) or identity(...)"
            + " instead, or export the file again");
  }
}
