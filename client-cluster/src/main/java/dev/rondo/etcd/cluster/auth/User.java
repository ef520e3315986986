package dev.rondo.etcd.cluster.auth;

import java.util.List;

/**
 * An etcd user, as returned by {@link AuthClient#user}. Immutable.
 *
 * @param name the user name
 * @param roles the names of the roles that have been granted to the user
 */
public record User(String name, List<String> roles) {
  /** Creates a user with an immutable copy of {@code roles}. */
  public User {
    roles = List.copyOf(roles);
  }
}
