package dev.rondo.etcd.balancer.login;

import com.google.protobuf.UnsafeByteOperations;
import dev.rondo.etcd.balancer.internal.FileText;
import dev.rondo.etcd.balancer.internal.Passwords;
import dev.rondo.etcd.wire.AuthenticateRequest;
import java.nio.CharBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A user name and a private copy of the password, which can be erased from memory. */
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

  /** Returns a copy of this account that can be erased independently. */
  public Account copy() {
    return new Account(user, password.clone(), trimmed == null ? null : trimmed.copy());
  }

  /**
   * Returns this account without a leading byte order mark and without trailing line breaks, which
   * text from a file often has. Returns null if there is nothing to trim, or if the trimmed
   * password would be empty. Erasing this account also erases the trimmed account.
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

  /** Returns the user name for use in messages, without a trailing line break. */
  String user() {
    return FileText.trim(user);
  }

  /**
   * Returns a short checksum of the user name and the password. It lets the client detect most
   * changes of the credentials without keeping the old password in memory.
   */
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
