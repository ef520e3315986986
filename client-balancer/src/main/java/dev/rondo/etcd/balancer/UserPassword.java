package dev.rondo.etcd.balancer;

import dev.rondo.etcd.balancer.login.Account;
import java.util.function.Supplier;

/**
 * The name and the password of a user, for {@link ConnectionBuilder#userFrom(Supplier)}. Immutable.
 * {@code toString} shows neither.
 */
public final class UserPassword {
  private final Account account;

  private UserPassword(Account account) {
    this.account = account;
  }

  /**
   * Returns this name with a copy of the password.
   *
   * @throws IllegalArgumentException if one of them is empty
   */
  public static UserPassword of(String user, char[] password) {
    return new UserPassword(
        Account.of(Required.value("user", user), Required.value("password", password)));
  }

  /** Returns this name and password; see {@link #of(String, char[])}. */
  public static UserPassword of(String user, String password) {
    return of(user, Required.value("password", password).toCharArray());
  }

  /** Returns a copy for one login, which erases it. */
  Account toAccount() {
    return account.copy();
  }

  /** Returns neither the name nor the password. */
  @Override
  public String toString() {
    return "UserPassword[hidden]";
  }
}
