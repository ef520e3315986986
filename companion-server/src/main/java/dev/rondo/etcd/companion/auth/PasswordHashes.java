package dev.rondo.etcd.companion.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.mindrot.jbcrypt.BCrypt;

/** Hashes passwords with bcrypt, at etcd's default cost. That takes about 0.1 s, on purpose. */
public final class PasswordHashes {
  /** Rondo's own tests lower it, where they log in hundreds of times. */
  private static final int COST = Integer.getInteger("rondo.companion.bcryptCost", 10);

  private static final int PBKDF2_BITS = 256;

  private PasswordHashes() {}

  /** Hashes a password with a new salt. */
  public static PasswordHash hash(String password) {
    String hash = BCrypt.hashpw(digest(password), BCrypt.gensalt(COST));
    return PasswordHash.newBuilder().setBcrypt(hash).build();
  }

  static boolean matches(String password, PasswordHash stored) {
    return stored.getBcrypt().isEmpty()
        ? MessageDigest.isEqual(stored.getHash().toByteArray(), pbkdf2(password, stored))
        : BCrypt.checkpw(digest(password), stored.getBcrypt());
  }

  /** Lets all bytes of a password count, although bcrypt takes no more than 72. */
  private static String digest(String password) {
    try {
      return Base64.getEncoder()
          .encodeToString(MessageDigest.getInstance("SHA-256").digest(password.getBytes(UTF_8)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM has no SHA-256; check its security providers", e);
    }
  }

  /** Returns the hash for a password that was set in a data directory of format 2. */
  private static byte[] pbkdf2(String password, PasswordHash stored) {
    // HMAC pads its key with zeros, so without an end mark "a" and "a\0" would be one password.
    var key =
        new PBEKeySpec(
            (password + ".").toCharArray(),
            stored.getSalt().toByteArray(),
            stored.getIterations(),
            PBKDF2_BITS);
    try {
      return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256").generateSecret(key).getEncoded();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(
          "this JVM cannot hash passwords with PBKDF2; check its security providers", e);
    }
  }
}
