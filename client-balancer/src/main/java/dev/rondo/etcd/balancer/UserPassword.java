package dev.rondo.etcd.balancer;

import dev.rondo.etcd.balancer.credentials.Account;
import java.util.function.Supplier;

/**
 * A user name and a password, as returned by the supplier of {@link
 * ConnectionBuilder#userFrom(Supplier)}. Immutable. {@code toString} hides both values.
 */
public final class UserPassword {
  private final Account account;

  private UserPassword(Account account) {
    this.account = account;
  }

  /**
   * Returns credentials with this user name and a copy of the password.
   *
   * @throws IllegalArgumentException if the name or the password is empty
   */
  public static UserPassword of(String user, char[] password) {
    return new UserPassword(
        Account.of(Required.value("user", user), Required.value("password", password)));
  }

  /** Returns credentials with this user name and password; see {@link #of(String, char[])}. */
  public static UserPassword of(String user, String password) {
    return of(user, Required.value("password", password).toCharArray());
  }

  /** Returns a copy of the credentials for one login. The login erases the copy after use. */
  Account toAccount() {
    return account.copy();
  }

  /** Returns a fixed text that contains neither the name nor the password. */
  @Override
  public String toString() {
    return "UserPassword[hidden]";
  }
}
