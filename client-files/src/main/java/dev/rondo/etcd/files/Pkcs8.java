package dev.rondo.etcd.files;

import java.io.ByteArrayOutputStream;
import java.security.PublicKey;
import java.util.Arrays;

/**
 * Converts private keys from the older PEM formats to PKCS#8 (RFC 5958), the only format that Java
 * reads. PKCS#8 wraps the key together with an identifier of its algorithm.
 */
final class Pkcs8 {
  private static final int OCTET_STRING = 0x04;
  private static final int SEQUENCE = 0x30;
  private static final byte[] VERSION_0 = {0x02, 1, 0}; // the integer 0

  private Pkcs8() {}

  /**
   * Converts a key to PKCS#8.
   *
   * @param key in PKCS#1 or SEC 1 format
   * @param belonging the matching public key, which provides the algorithm and the curve
   */
  static byte[] wrap(byte[] key, PublicKey belonging) {
    return element(
        SEQUENCE, VERSION_0, algorithm(belonging.getEncoded()), element(OCTET_STRING, key));
  }

  /**
   * Returns the algorithm identifier of an encoded public key, which is the first element of its
   * SubjectPublicKeyInfo (RFC 5280). For RSA and EC keys, this element is shorter than 128 bytes,
   * so its length field is a single byte.
   */
  private static byte[] algorithm(byte[] publicKey) {
    int start = publicKey[1] < 0 ? 2 + (publicKey[1] & 0x7f) : 2;
    return Arrays.copyOfRange(publicKey, start, start + 2 + publicKey[start + 1]);
  }

  private static byte[] element(int tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    ByteArrayOutputStream element = new ByteArrayOutputStream();
    element.write(tag);
    if (length >= 0x80) { // DER's long form: first the size of the length field
      element.write(length > 0xff ? 0x82 : 0x81);
    }
    if (length > 0xff) {
      element.write(length >> 8);
    }
    element.write(length);
    for (byte[] part : parts) {
      element.writeBytes(part);
    }
    return element.toByteArray();
  }
}
