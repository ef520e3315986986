package dev.rondo.etcd.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;

/**
 * Recognizes a certificate or key file that was copied from a Kubernetes Secret without being
 * decoded from Base64, so that the error message can point out this mistake.
 */
final class Base64File {
  /** The end of an error message of the form "(file) must hold …, but ". */
  static final String REASON =
      "is still encoded in Base64, as in a Kubernetes secret (base64 -d decodes it)";

  private static final int SHORTEST_KEY = 48; // the size in bytes of an Ed25519 key in DER

  private Base64File() {}

  /**
   * Returns whether {@code content} looks like the Base64 encoding of a whole PEM, DER or PKCS#12
   * file.
   */
  static boolean matches(byte[] content) {
    String text = FileText.strip(new String(content, UTF_8));
    try {
      byte[] decoded = Base64.getDecoder().decode(text.replaceAll("\\s", ""));
      return new String(decoded, UTF_8).contains("-----BEGIN ")
          || (decoded.length >= SHORTEST_KEY && PemBlock.isDer(decoded));
    } catch (IllegalArgumentException e) {
      return false;
    }
  }
}
