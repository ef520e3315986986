package dev.rondo.etcd.balancer.login;

import com.google.protobuf.UnsafeByteOperations;
import dev.rondo.etcd.balancer.internal.Passwords;
import dev.rondo.etcd.wire.AuthenticateRequest;
import java.util.Arrays;

/** The name of a user, and a copy of the password that can be erased. */
public final class Account {
  private final String user;
  private final byte[] password; // in UTF-8

  /** Takes over {@code password} without a copy. */
  Account(String user, byte[] password) {
    if (user.isEmpty()) {
      throw new IllegalArgumentException("user must have at least one character, was empty");
    }
    this.user = user;
    this.password = password;
  }

  /** Returns an account with a copy of the password. */
  public static Account of(String user, char[] password) {
    return new Account(user, Passwords.encoded(password));
  }

  /** Returns the same account, to be erased separately. */
  public Account copy() {
    return new Account(user, password.clone());
  }

  AuthenticateRequest toRequest() {
    return AuthenticateRequest.newBuilder()
        .setName(user)
        .setPasswordBytes(UnsafeByteOperations.unsafeWrap(password))
        .build();
  }

  String user() {
    return user;
  }

  void erase() {
    Arrays.fill(password, (byte) 0);
  }
}
