package dev.rondo.etcd.files;

import java.io.IOException;
import java.nio.CharBuffer;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.jspecify.annotations.Nullable;

/** A private key in PEM form. Error messages never include the key. */
final class PemKey {
  private final byte[] encoded;
  private final @Nullable String algorithm; // null for PKCS#8, which includes the algorithm

  private PemKey(byte[] encoded, @Nullable String algorithm) {
    this.encoded = encoded;
    this.algorithm = algorithm;
  }

  /**
   * Returns the first key in {@code source}.
   *
   * @param password null if the key is not encrypted
   */
  static PemKey read(PemSource source, byte[] content, @Nullable FilePassword password) {
    if (PemBlock.isDer(content)) {
      throw noKey(
          source, "is binary (openssl pkey -inform DER converts DER; keyStore reads PKCS#12)");
    }
    for (PemBlock block : PemBlock.all(source, content)) {
      boolean isKey = block.label().endsWith("PRIVATE KEY");
      if (isKey) {
        block.requireRealLineEnds(source);
      }
      if (block.isOldEncryption()) {
        throw new IllegalArgumentException(
            source
                + " must hold a key in PKCS#8 form if it is encrypted (BEGIN ENCRYPTED PRIVATE"
                + " KEY), but has it in OpenSSL's old form (Proc-Type: 4,ENCRYPTED; openssl pkcs8"
                + " -topk8 -v2 aes-256-cbc converts it)");
      }
      if (isKey) {
        return switch (block.label()) {
          case "PRIVATE KEY" -> new PemKey(block.content(), null);
          case "RSA PRIVATE KEY" -> new PemKey(block.content(), "RSA");
          case "EC PRIVATE KEY" -> new PemKey(block.content(), "EC");
          case "ENCRYPTED PRIVATE KEY" -> encrypted(source, block.content(), password);
          default -> throw otherKey(source, block.label());
        };
      }
    }
    throw noKey(
        source,
        Base64File.matches(content)
            ? Base64File.REASON
            : "has "
                + PemBlock.NONE
                + ". "
                + source.passInstead("Pass the key file as the second argument of identity(...)"));
  }

  private static IllegalArgumentException noKey(PemSource source, String reason) {
    return new IllegalArgumentException(
        source + " must hold a private key in PEM form, but " + reason);
  }

  private static IllegalArgumentException otherKey(PemSource source, String label) {
    return new IllegalArgumentException(
        source
            + " must hold a key as PRIVATE KEY, RSA PRIVATE KEY, EC PRIVATE KEY or ENCRYPTED"
            + " PRIVATE KEY, but has BEGIN "
            + label
            + " (openssl pkcs8 -topk8 may convert it)");
  }

  /**
   * Decodes the key with the algorithm of {@code certified}, the certificate's public key. Returns
   * empty if the key is damaged or uses a different algorithm.
   */
  Optional<PrivateKey> decodeLike(PublicKey certified) {
    if (algorithm != null && !algorithm.equals(certified.getAlgorithm())) {
      return Optional.empty();
    }
    byte[] pkcs8 = algorithm == null ? encoded : Pkcs8.wrap(encoded, certified);
    try {
      KeyFactory factory = KeyFactory.getInstance(certified.getAlgorithm());
      return Optional.of(factory.generatePrivate(new PKCS8EncodedKeySpec(pkcs8)));
    } catch (GeneralSecurityException e) {
      return Optional.empty();
    }
  }

  private static PemKey encrypted(
      PemSource source, byte[] content, @Nullable FilePassword password) {
    if (!source.isFile()) {
      throw new IllegalArgumentException(
          source
              + " is encrypted, but identityPem(...) takes no password. Decrypt the key (openssl"
              + " pkey), or pass files to Tls.Builder.identity(chain, key, password)");
    }
    if (password == null) {
      throw new IllegalArgumentException(
          source
              + " holds an encrypted key, which needs a password, but none was given to"
              + " identity(...). Call Tls.Builder.identity(chain, key, password), or decrypt the key");
    }
    return new PemKey(password.open(each -> decrypt(source, content, each)), null);
  }

  private static byte[] decrypt(PemSource source, byte[] content, char[] password) {
    // JDK 17 accepts only printable ASCII here, and later versions may encode other characters
    // differently.
    if (!CharBuffer.wrap(password)
        .chars()
        .allMatch(character -> character >= ' ' && character <= '~')) {
      throw new IllegalArgumentException(
          "the password of "
              + source
              + " must contain only printable ASCII characters. Encrypt the key with another"
              + " password (openssl pkcs8 -topk8 -v2 aes-256-cbc)");
    }
    Cipher cipher;
    Key key;
    EncryptedPrivateKeyInfo info;
    PBEKeySpec opening = new PBEKeySpec(password);
    try {
      info = new EncryptedPrivateKeyInfo(content);
      AlgorithmParameters parameters = info.getAlgParameters();
      String algorithm =
          parameters != null && parameters.getAlgorithm().equals("PBES2")
              ? parameters.toString() // includes the names of the hash and the cipher
              : info.getAlgName();
      key = SecretKeyFactory.getInstance(algorithm).generateSecret(opening);
      cipher = Cipher.getInstance(algorithm);
      cipher.init(Cipher.DECRYPT_MODE, key, parameters);
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalArgumentException(
          source
              + " must hold a key with an encryption that the JDK supports, such as PBES2 with AES"
              + " (openssl pkcs8 -topk8 -v2 aes-256-cbc converts it)");
    } finally {
      opening.clearPassword();
    }
    try {
      return info.getKeySpec(cipher).getEncoded();
    } catch (InvalidKeySpecException e) {
      throw new IllegalArgumentException(
          "the key in "
              + source
              + " cannot be opened with the password that was given to identity(...). Pass the"
              + " password with which the key was encrypted");
    }
  }
}
