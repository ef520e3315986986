package dev.rondo.etcd.companion.auth;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.companion.storage.Interval;
import dev.rondo.etcd.wire.Permission;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Operations on lists of permissions for keys. */
final class Grants {
  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();
  static final Comparator<Permission> BY_KEY = Comparator.comparing(Permission::getKey, ORDER);
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private Grants() {}

  /** Returns whether a permission is for at least one key. */
  static boolean isValid(Permission permission) {
    var keys = keysOf(permission);
    return !keys.key().isEmpty() && (keys.isOpen() || ORDER.compare(keys.key(), end(keys)) < 0);
  }

  /**
   * Adds a permission to those of a role, which are sorted by key. As in etcd, it replaces one for
   * the same range only if that is the first with its key.
   */
  static List<Permission> with(List<Permission> granted, Permission added) {
    var all = new ArrayList<>(granted);
    var first = granted.stream().filter(one -> one.getKey().equals(added.getKey())).findFirst();
    if (first.isPresent() && keysOf(first.get()).equals(keysOf(added))) {
      all.set(granted.indexOf(first.get()), added);
    } else {
      all.add(added);
      all.sort(BY_KEY);
    }
    return all;
  }

  static List<Permission> without(List<Permission> granted, Interval keys) {
    return granted.stream().filter(one -> !keysOf(one).equals(keys)).toList();
  }

  /**
   * Returns whether the permissions together allow {@code access} to all of {@code keys}. An empty
   * range counts as its first key.
   *
   * @param granted sorted by key
   */
  static boolean cover(List<Permission> granted, Permission.Type access, Interval keys) {
    var reached = keys.key(); // all keys before it are allowed
    for (var permission : granted) {
      if (!allows(permission, access)) {
        continue;
      }
      var range = keysOf(permission);
      if (ORDER.compare(range.key(), reached) > 0) {
        return false;
      }
      if (range.isOpen()) {
        return true;
      }
      if (isBeforeEnd(reached, range)) {
        reached = end(range);
        if (!isBeforeEnd(reached, keys)) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean allows(Permission permission, Permission.Type access) {
    return permission.getPermType() == access
        || permission.getPermType() == Permission.Type.READWRITE;
  }

  private static boolean isBeforeEnd(ByteString key, Interval range) {
    return range.isOpen() || ORDER.compare(key, end(range)) < 0;
  }

  /** Returns the first key after an interval that is not open. */
  private static ByteString end(Interval keys) {
    return keys.isSingle() ? keys.key().concat(ZERO) : keys.end();
  }

  private static Interval keysOf(Permission permission) {
    return new Interval(permission.getKey(), permission.getRangeEnd());
  }
}
