package dev.rondo.etcd.files;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.RSAKey;
import java.util.Map;

/** Checks whether a private key and a public key belong together. */
final class KeyPairs {
  private static final Map<String, String> SIGNATURES =
      Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA", "EdDSA", "EdDSA");

  private KeyPairs() {}

  static boolean belongTogether(PrivateKey key, PublicKey certified) {
    if (!key.getAlgorithm().equals(certified.getAlgorithm())) {
      return false;
    }
    if (key instanceof RSAKey ours
        && certified instanceof RSAKey theirs
        && !ours.getModulus().equals(theirs.getModulus())) {
      return false; // also covers RSASSA-PSS, which is not in SIGNATURES
    }
    String algorithm = SIGNATURES.get(key.getAlgorithm());
    boolean isInHardwareToken = key.getFormat() == null;
    if (algorithm == null || isInHardwareToken) {
      return true; // cannot be checked here; a mismatch will fail the handshake
    }
    byte[] probe = "rondo".getBytes(US_ASCII);
    try {
      Signature signing = Signature.getInstance(algorithm);
      signing.initSign(key);
      signing.update(probe);
      byte[] signature = signing.sign();
      Signature verifying = Signature.getInstance(algorithm);
      verifying.initVerify(certified);
      verifying.update(probe);
      return verifying.verify(signature);
    } catch (GeneralSecurityException e) {
      return false; // the keys differ in length or curve
    }
  }
}
