package dev.rondo.etcd.companion.auth;

import com.google.protobuf.ByteString;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/** Hashes passwords. That takes some milliseconds, on purpose. */
public final class PasswordHashes {
  private static final int ITERATIONS = 10_000;
  private static final int SALT_BYTES = 16;
  private static final int HASH_BITS = 256;
  private static final SecureRandom RANDOM = new SecureRandom();

  private PasswordHashes() {}

  /** Hashes a password with a new salt. */
  public static PasswordHash hash(String password) {
    var salt = new byte[SALT_BYTES];
    RANDOM.nextBytes(salt);
    return PasswordHash.newBuilder()
        .setSalt(ByteString.copyFrom(salt))
        .setIterations(ITERATIONS)
        .setHash(ByteString.copyFrom(derive(password, salt, ITERATIONS)))
        .build();
  }

  static boolean matches(String password, PasswordHash stored) {
    return MessageDigest.isEqual(
        stored.getHash().toByteArray(),
        derive(password, stored.getSalt().toByteArray(), stored.getIterations()));
  }

  private static byte[] derive(String password, byte[] salt, int iterations) {
    // HMAC pads its key with zeros, so without an end mark "a" and "a\0" would be one password.
    var key = new PBEKeySpec((password + ".").toCharArray(), salt, iterations, HASH_BITS);
    try {
      return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256").generateSecret(key).getEncoded();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM cannot hash passwords with PBKDF2", e);
    }
  }
}
