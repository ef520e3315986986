package dev.rondo.etcd.companion.auth;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.companion.error.EtcdError;
import dev.rondo.etcd.companion.storage.Interval;
import dev.rondo.etcd.wire.AuthRoleGrantPermissionRequest;
import dev.rondo.etcd.wire.AuthRoleRevokePermissionRequest;
import dev.rondo.etcd.wire.Permission;
import dev.rondo.etcd.wire.Role;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The users and roles at one moment. Immutable.
 *
 * @param isEnabled whether authentication is on
 * @param revision starts at 1 and counts the changes
 */
record Accounts(
    boolean isEnabled,
    long revision,
    SortedMap<String, UserAccount> users,
    SortedMap<String, Role> roles) {
  /** The name of the user that authentication needs, and of the role that may do everything. */
  static final String ROOT = "root";

  /** etcd sorts names by their bytes. */
  static final Comparator<String> NAME_ORDER =
      Comparator.comparing(
          ByteString::copyFromUtf8, ByteString.unsignedLexicographicalComparator());

  static final Accounts NONE = of(StoredAccounts.newBuilder().setRevision(1).build());

  static Accounts of(StoredAccounts stored) {
    var users = new TreeMap<String, UserAccount>(NAME_ORDER);
    stored.getUsersList().forEach(user -> users.put(user.getName(), user));
    var roles = new TreeMap<String, Role>(NAME_ORDER);
    stored.getRolesList().forEach(role -> roles.put(role.getName().toStringUtf8(), role));
    return new Accounts(stored.getEnabled(), stored.getRevision(), users, roles);
  }

  StoredAccounts stored() {
    return StoredAccounts.newBuilder()
        .setEnabled(isEnabled)
        .setRevision(revision)
        .addAllUsers(users.values())
        .addAllRoles(roles.values())
        .build();
  }

  UserAccount user(String name) {
    var user = users.get(name);
    if (user == null) {
      throw EtcdError.USER_NOT_FOUND.exception();
    }
    return user;
  }

  Role role(String name) {
    var role = roles.get(name);
    if (role == null) {
      throw EtcdError.ROLE_NOT_FOUND.exception();
    }
    return role;
  }

  boolean hasRole(String user, String role) {
    var account = users.get(user);
    return account != null && account.getRolesList().contains(role);
  }

  /** Returns the permissions of all roles of a user, sorted by key. */
  List<Permission> permissionsOf(String user) {
    var granted = new ArrayList<Permission>();
    for (var role : users.getOrDefault(user, UserAccount.getDefaultInstance()).getRolesList()) {
      granted.addAll(roles.getOrDefault(role, Role.getDefaultInstance()).getKeyPermissionList());
    }
    granted.sort(Grants.BY_KEY);
    return granted;
  }

  // The methods below return the accounts after a change, or throw etcd's refusal.

  /** As in etcd, this alone of all changes keeps the revision. */
  Accounts enable() {
    if (!users.containsKey(ROOT)) {
      throw EtcdError.ROOT_USER_MISSING.exception();
    }
    if (!hasRole(ROOT, ROOT)) {
      throw EtcdError.ROOT_ROLE_MISSING.exception();
    }
    return new Accounts(true, revision, users, roles);
  }

  Accounts disable() {
    return isEnabled ? new Accounts(false, revision + 1, users, roles) : this;
  }

  Accounts addUser(UserAccount user) {
    if (user.getName().isEmpty()) {
      throw EtcdError.USER_EMPTY.exception();
    }
    if (users.containsKey(user.getName())) {
      throw EtcdError.USER_EXISTS.exception();
    }
    return with(user);
  }

  Accounts deleteUser(String name) {
    keepRoot(name.equals(ROOT));
    var others = new TreeMap<>(users);
    others.remove(user(name).getName());
    return new Accounts(isEnabled, revision + 1, others, roles);
  }

  Accounts changePassword(UserAccount change) {
    var user = user(change.getName()).toBuilder().clearPassword();
    if (change.hasPassword() && !user.getNoPassword()) {
      user.setPassword(change.getPassword());
    }
    return with(user.build());
  }

  /** The role root can be granted although it was never added. */
  Accounts grantRole(String name, String role) {
    var user = user(name);
    if (!role.equals(ROOT) && !roles.containsKey(role)) {
      throw EtcdError.ROLE_NOT_FOUND.exception();
    }
    if (hasRole(name, role)) {
      return this;
    }
    var granted =
        Stream.concat(user.getRolesList().stream(), Stream.of(role)).sorted(NAME_ORDER).toList();
    return with(user.toBuilder().clearRoles().addAllRoles(granted).build());
  }

  Accounts revokeRole(String name, String role) {
    keepRoot(name.equals(ROOT) && role.equals(ROOT));
    var user = user(name);
    if (!hasRole(name, role)) {
      throw EtcdError.ROLE_NOT_GRANTED.exception();
    }
    return with(without(user, role));
  }

  Accounts addRole(String name) {
    if (name.isEmpty()) {
      throw EtcdError.ROLE_EMPTY.exception();
    }
    if (roles.containsKey(name)) {
      throw EtcdError.ROLE_EXISTS.exception();
    }
    return with(Role.newBuilder().setName(ByteString.copyFromUtf8(name)).build());
  }

  Accounts deleteRole(String name) {
    keepRoot(name.equals(ROOT));
    var others = new TreeMap<>(roles);
    if (others.remove(name) == null) {
      throw EtcdError.ROLE_NOT_FOUND.exception();
    }
    var holders = new TreeMap<>(users);
    holders.replaceAll((any, user) -> without(user, name));
    return new Accounts(isEnabled, revision + 1, holders, others);
  }

  Accounts grantPermission(AuthRoleGrantPermissionRequest request) {
    if (!request.hasPerm()) {
      throw EtcdError.PERMISSION_NOT_GIVEN.exception();
    }
    if (!Grants.isValid(request.getPerm())) {
      throw EtcdError.INVALID_AUTH_MANAGEMENT.exception();
    }
    var role = role(request.getName());
    return with(role, Grants.with(role.getKeyPermissionList(), request.getPerm()));
  }

  Accounts revokePermission(AuthRoleRevokePermissionRequest request) {
    var role = role(request.getRole());
    var rest =
        Grants.without(
            role.getKeyPermissionList(), new Interval(request.getKey(), request.getRangeEnd()));
    if (rest.size() == role.getKeyPermissionCount()) {
      throw EtcdError.PERMISSION_NOT_GRANTED.exception();
    }
    return with(role, rest);
  }

  private void keepRoot(boolean losesRoot) {
    if (isEnabled && losesRoot) {
      throw EtcdError.INVALID_AUTH_MANAGEMENT.exception();
    }
  }

  private static UserAccount without(UserAccount user, String role) {
    var rest = user.getRolesList().stream().filter(held -> !held.equals(role)).toList();
    return user.toBuilder().clearRoles().addAllRoles(rest).build();
  }

  private Accounts with(UserAccount user) {
    var changed = new TreeMap<>(users);
    changed.put(user.getName(), user);
    return new Accounts(isEnabled, revision + 1, changed, roles);
  }

  private Accounts with(Role role, List<Permission> permissions) {
    return with(role.toBuilder().clearKeyPermission().addAllKeyPermission(permissions).build());
  }

  private Accounts with(Role role) {
    var changed = new TreeMap<>(roles);
    changed.put(role.getName().toStringUtf8(), role);
    return new Accounts(isEnabled, revision + 1, users, changed);
  }
}
