package dev.rondo.etcd.companion.auth;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.companion.storage.Interval;
import dev.rondo.etcd.wire.AuthRoleGrantPermissionRequest;
import dev.rondo.etcd.wire.Permission;
import java.util.List;
import java.util.Optional;

/** The users with which a new cluster starts. Immutable. */
public final class InitialUsers {
  /** No users. */
  public static final InitialUsers NONE = new InitialUsers(Accounts.NONE);

  private final Accounts accounts;

  private InitialUsers(Accounts accounts) {
    this.accounts = accounts;
  }

  /**
   * Adds a user with a role of the same name, which may read and write the keys with these
   * prefixes.
   *
   * @throws IllegalArgumentException if the name is empty or taken, or if root is to be limited
   */
  public InitialUsers with(String name, String password, List<String> prefixes) {
    if (name.isEmpty()) {
      throw new IllegalArgumentException("a user name must not be empty");
    }
    if (accounts.users().containsKey(name)) {
      throw new IllegalArgumentException("the user " + name + " has already been added");
    }
    if (name.equals(Accounts.ROOT) && !prefixes.isEmpty()) {
      throw new IllegalArgumentException(
          "prefixes cannot be given for the user root, who may access all keys");
    }
    var user =
        UserAccount.newBuilder().setName(name).setPassword(PasswordHashes.hash(password)).build();
    var more = accounts.addUser(user).addRole(name).grantRole(name, name);
    for (var prefix : prefixes) {
      var keys = Interval.prefix(ByteString.copyFromUtf8(prefix));
      var permission =
          Permission.newBuilder()
              .setPermType(Permission.Type.READWRITE)
              .setKey(keys.key())
              .setRangeEnd(keys.end());
      more =
          more.grantPermission(
              AuthRoleGrantPermissionRequest.newBuilder()
                  .setName(name)
                  .setPerm(permission)
                  .build());
    }
    return new InitialUsers(more);
  }

  /**
   * Returns the command that adds the users and turns authentication on; empty if there are none.
   * If root is not among them, it gets a password that nobody knows.
   */
  public Optional<AuthCommand> command() {
    if (accounts.users().isEmpty()) {
      return Optional.empty();
    }
    var all =
        accounts.users().containsKey(Accounts.ROOT)
            ? this
            : with(Accounts.ROOT, SimpleToken.newSecret(), List.of());
    return Optional.of(
        AuthCommand.newBuilder().setInitialize(all.accounts.enable().stored()).build());
  }
}
