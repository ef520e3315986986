package dev.rondo.etcd.companion.auth;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;

/**
 * A token without its secret. Its text is, as in etcd, the secret, a dot, and the index of the log
 * entry with the login.
 */
record SimpleToken(ByteString secretHash, long index) {
  private static final String LETTERS = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
  private static final int SECRET_LENGTH = 16;
  private static final SimpleToken MALFORMED = new SimpleToken(ByteString.EMPTY, 0);
  private static final SecureRandom RANDOM = new SecureRandom();

  /** Returns a token that no member knows if the text is malformed. */
  static SimpleToken parse(String text) {
    int dot = text.indexOf('.');
    try {
      return dot < 0
          ? MALFORMED
          : new SimpleToken(hash(text.substring(0, dot)), Long.parseLong(text.substring(dot + 1)));
    } catch (NumberFormatException e) {
      return MALFORMED;
    }
  }

  static String newSecret() {
    var secret = new StringBuilder();
    RANDOM.ints(SECRET_LENGTH, 0, LETTERS.length()).forEach(i -> secret.append(LETTERS.charAt(i)));
    return secret.toString();
  }

  static ByteString hash(String secret) {
    try {
      return ByteString.copyFrom(
          MessageDigest.getInstance("SHA-256").digest(secret.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JVM lacks SHA-256; check its security providers", e);
    }
  }
}
