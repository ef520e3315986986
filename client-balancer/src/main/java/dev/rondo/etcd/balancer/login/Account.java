package dev.rondo.etcd.balancer.login;

import com.google.protobuf.UnsafeByteOperations;
import dev.rondo.etcd.balancer.internal.FileText;
import dev.rondo.etcd.balancer.internal.Passwords;
import dev.rondo.etcd.wire.AuthenticateRequest;
import java.nio.CharBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The name of a user, and a copy of the password that can be erased. */
public final class Account {
  private final String user;
  private final byte[] password; // in UTF-8
  private final @Nullable Account trimmed;

  private Account(String user, byte[] password, @Nullable Account trimmed) {
    this.user = user;
    this.password = password;
    this.trimmed = trimmed;
  }

  /** Returns an account with a copy of the password. */
  public static Account of(String user, char[] password) {
    if (user.isEmpty()) {
      throw new IllegalArgumentException("user must not be empty");
    }
    return new Account(user, Passwords.encoded(password), trim(user, password));
  }

  private static @Nullable Account trim(String user, char[] password) {
    String name = FileText.trim(user);
    char[] secret = FileText.trim(CharBuffer.wrap(password));
    try {
      boolean isSame = name.equals(user) && secret.length == password.length;
      return isSame || secret.length == 0
          ? null
          : new Account(name, Passwords.encoded(secret), null);
    } finally {
      Arrays.fill(secret, '\0');
    }
  }

  /** Returns the same account, to be erased separately. */
  public Account copy() {
    return new Account(user, password.clone(), trimmed == null ? null : trimmed.copy());
  }

  /**
   * Returns the account without the line ends and byte order marks of the files that it came from;
   * null if it has none. It is erased together with this one.
   */
  @Nullable Account trimmed() {
    return trimmed;
  }

  AuthenticateRequest toRequest() {
    return AuthenticateRequest.newBuilder()
        .setName(user)
        .setPasswordBytes(UnsafeByteOperations.unsafeWrap(password))
        .build();
  }

  /** Returns the name for messages, without a line end. */
  String user() {
    return FileText.trim(user);
  }

  /** Returns a number that tells most accounts apart, so that the password need not be kept. */
  short checksum() {
    return (short) (31 * user.hashCode() + Arrays.hashCode(password));
  }

  void erase() {
    Arrays.fill(password, (byte) 0);
    if (trimmed != null) {
      trimmed.erase();
    }
  }
}
