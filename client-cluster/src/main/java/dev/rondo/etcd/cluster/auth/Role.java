package dev.rondo.etcd.cluster.auth;

import java.util.List;

/**
 * An etcd role: a named set of permissions that can be granted to users. The special role {@code
 * root} allows everything and needs no permissions. Immutable.
 *
 * @param name the role name
 * @param permissions the role's permissions. Some etcd versions accept a permission whose range
 *     cannot contain any key; this list omits such permissions.
 */
public record Role(String name, List<Permission> permissions) {
  /** Creates a role with an immutable copy of {@code permissions}. */
  public Role {
    permissions = List.copyOf(permissions);
  }
}
