package dev.rondo.etcd.companion.program;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.Map;
import java.util.regex.Pattern;

/** Checks that a key belongs to a certificate. Netty would start, and fail every handshake. */
final class ServerKeyCheck {
  private static final Pattern PKCS8 = Pattern.compile("BEGIN PRIVATE KEY-+([^-]+)-");

  /** Keys of other algorithms are not checked. */
  private static final Map<String, String> SIGNATURES =
      Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA");

  private ServerKeyCheck() {}

  /** Throws {@link IllegalArgumentException} unless the two files are a pair. */
  static void check(Path certificate, Path key) {
    var publicKey = publicKey(certificate);
    var privateKey = privateKey(key);
    var algorithm = SIGNATURES.get(publicKey.getAlgorithm());
    if (algorithm != null && !isPair(publicKey, privateKey, algorithm)) {
      throw new IllegalArgumentException(key + " is not the key of the certificate " + certificate);
    }
  }

  private static PublicKey publicKey(Path certificate) {
    var pem = read(certificate).replaceFirst("(?s)^.*?(?=-----BEGIN CERTIFICATE)", "");
    try {
      var bytes = new ByteArrayInputStream(pem.getBytes(ISO_8859_1));
      return CertificateFactory.getInstance("X.509").generateCertificate(bytes).getPublicKey();
    } catch (CertificateException e) {
      throw new IllegalArgumentException(certificate + " has no certificate", e);
    }
  }

  private static PKCS8EncodedKeySpec privateKey(Path key) {
    var pem = PKCS8.matcher(read(key));
    if (!pem.find()) {
      throw new IllegalArgumentException(
          key + " has no unencrypted PKCS#8 key; this converts others: openssl pkey -in " + key);
    }
    return new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(pem.group(1)));
  }

  private static String read(Path file) {
    try {
      return Files.readString(file, ISO_8859_1);
    } catch (IOException e) {
      throw new IllegalArgumentException("cannot read " + file, e);
    }
  }

  private static boolean isPair(PublicKey publicKey, PKCS8EncodedKeySpec key, String algorithm) {
    try {
      var signature = Signature.getInstance(algorithm);
      signature.initSign(KeyFactory.getInstance(publicKey.getAlgorithm()).generatePrivate(key));
      var signed = signature.sign();
      signature.initVerify(publicKey);
      return signature.verify(signed);
    } catch (GeneralSecurityException ofAnotherKind) {
      return false;
    }
  }
}
