package dev.rondo.etcd.balancer.credentials;

import com.google.protobuf.UnsafeByteOperations;
import dev.rondo.etcd.balancer.internal.Passwords;
import dev.rondo.etcd.files.FileText;
import dev.rondo.etcd.wire.AuthenticateRequest;
import java.nio.CharBuffer;
import java.util.Arrays;

/** A user name and a private copy of the password, which can be erased from memory. */
public final class Account {
  private final String user;
  private final byte[] password; // in UTF-8
  private final boolean isUntrimmed;

  private Account(String user, byte[] password, boolean isUntrimmed) {
    this.user = user;
    this.password = password;
    this.isUntrimmed = isUntrimmed;
  }

  /** Returns an account with a copy of the password. */
  public static Account of(String user, char[] password) {
    if (user.isEmpty()) {
      throw new IllegalArgumentException("user must not be empty");
    }
    return new Account(
        user,
        Passwords.encoded(password),
        FileText.isUntrimmed(user) || FileText.isUntrimmed(CharBuffer.wrap(password)));
  }

  /** Returns a copy of this account that can be erased independently. */
  public Account copy() {
    return new Account(user, password.clone(), isUntrimmed);
  }

  /**
   * Returns whether the user name or the password has a leading byte order mark or a trailing line
   * break, as text from a file often does.
   */
  boolean isUntrimmed() {
    return isUntrimmed;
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
  }
}
