package dev.rondo.etcd.companion.rpc;

import com.google.protobuf.ByteString;
import java.io.ByteArrayInputStream;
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

/**
 * Reads the private key of a certificate. Netty alone reads only PKCS#8, while cfssl and kubeadm
 * write PKCS#1 and SEC 1. It also accepts the key of another certificate, and then fails every
 * handshake.
 */
final class ServerKey {
  private static final Pattern CERTIFICATE =
      Pattern.compile("BEGIN [\\w ]*CERTIFICATE-+([\\w\\s+/=]+)-+END");
  private static final Pattern KEY =
      Pattern.compile("BEGIN (RSA |EC )?PRIVATE KEY-+([\\w\\s+/=]+)-+END");

  /** Keys of other algorithms are not checked. */
  private static final Map<String, String> SIGNATURES =
      Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA");

  private static final int INTEGER = 0x02;
  private static final int OCTET_STRING = 0x04;
  private static final int SEQUENCE = 0x30;

  private ServerKey() {}

  /**
   * Returns the key as PKCS#8. All texts are PEM.
   *
   * @throws IllegalArgumentException if one is malformed, or if the two are not a pair
   */
  static String asPkcs8(String key, String certificate) {
    var publicKey = publicKey(certificate);
    var pem = KEY.matcher(key);
    if (!pem.find()) {
      throw new IllegalArgumentException("the key file has no unencrypted private key in PEM");
    }
    var bytes = Base64.getMimeDecoder().decode(pem.group(2));
    var pkcs8 = pem.group(1) == null ? bytes : withAlgorithm(bytes, publicKey);
    var signature = SIGNATURES.get(publicKey.getAlgorithm());
    if (signature != null && !isPair(publicKey, pkcs8, signature)) {
      throw new IllegalArgumentException("the key does not belong to the certificate");
    }
    return "-----BEGIN PRIVATE KEY-----\n"
        + Base64.getMimeEncoder().encodeToString(pkcs8)
        + "\n-----END PRIVATE KEY-----\n";
  }

  private static PublicKey publicKey(String certificate) {
    var pem = CERTIFICATE.matcher(certificate);
    if (!pem.find()) {
      throw new IllegalArgumentException("the certificate file has no certificate in PEM");
    }
    try {
      var bytes = new ByteArrayInputStream(Base64.getMimeDecoder().decode(pem.group(1)));
      return CertificateFactory.getInstance("X.509").generateCertificate(bytes).getPublicKey();
    } catch (CertificateException e) {
      throw new IllegalArgumentException("the certificate is malformed", e);
    }
  }

  /** PKCS#8 is a version, the algorithm with which the public key begins, and the older form. */
  private static byte[] withAlgorithm(byte[] key, PublicKey publicKey) {
    var info = publicKey.getEncoded();
    int start = 2 + (info[1] < 0 ? info[1] & 0x7f : 0); // after the outer tag and length
    var algorithm = ByteString.copyFrom(info, start, 2 + info[start + 1]);
    var version = der(INTEGER, ByteString.copyFrom(new byte[1]));
    var octets = der(OCTET_STRING, ByteString.copyFrom(key));
    return der(SEQUENCE, version.concat(algorithm).concat(octets)).toByteArray();
  }

  /** Encodes an element of less than 64 KiB. */
  private static ByteString der(int tag, ByteString content) {
    int length = content.size();
    var head = ByteString.newOutput();
    head.write(tag);
    if (length > 0xff) {
      head.write(0x82); // two bytes of length follow
      head.write(length >> 8);
    } else if (length > 0x7f) {
      head.write(0x81);
    }
    head.write(length);
    return head.toByteString().concat(content);
  }

  private static boolean isPair(PublicKey publicKey, byte[] pkcs8, String algorithm) {
    try {
      var keys = KeyFactory.getInstance(publicKey.getAlgorithm());
      var signature = Signature.getInstance(algorithm);
      signature.initSign(keys.generatePrivate(new PKCS8EncodedKeySpec(pkcs8)));
      var signed = signature.sign();
      signature.initVerify(publicKey);
      return signature.verify(signed);
    } catch (GeneralSecurityException ofAnotherKind) {
      return false;
    }
  }
}
