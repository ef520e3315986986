package dev.rondo.etcd.cluster.auth;

import static dev.rondo.etcd.balancer.internal.Wire.bytes;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.internal.MalformedResponse;
import java.util.List;
import java.util.Optional;

/**
 * Converts between {@link Permission} and etcd's protobuf message for a permission. The access
 * types are converted by name, because the constants of both enums have the same names.
 */
final class Permissions {
  private static final Bytes FIRST_KEY = Bytes.of((byte) 0);

  private Permissions() {}

  static dev.rondo.etcd.wire.Permission toWire(Permission permission) {
    return dev.rondo.etcd.wire.Permission.newBuilder()
        .setPermType(dev.rondo.etcd.wire.Permission.Type.valueOf(permission.access().name()))
        .setKey(bytes(permission.range().start()))
        .setRangeEnd(bytes(permission.range().end()))
        .build();
  }

  static List<Permission> fromWire(List<dev.rondo.etcd.wire.Permission> permissions) {
    return permissions.stream()
        .flatMap(
            permission ->
                range(permission).map(range -> new Permission(access(permission), range)).stream())
        .toList();
  }

  private static Permission.Access access(dev.rondo.etcd.wire.Permission permission) {
    var type = permission.getPermType();
    if (type == dev.rondo.etcd.wire.Permission.Type.UNRECOGNIZED) {
      throw MalformedResponse.exception(
          "role get",
          "the server returned the unknown permission type "
              + permission.getPermTypeValue()
              + ". Use etcdctl to inspect the role");
    }
    return Permission.Access.valueOf(type.name());
  }

  /**
   * Returns the key range of a permission, or empty if that range cannot contain any key. etcd 3.4
   * and older accept permissions whose range starts with an empty key or ends before its start,
   * which {@link KeyRange} cannot represent.
   */
  private static Optional<KeyRange> range(dev.rondo.etcd.wire.Permission permission) {
    Bytes start = bytes(permission.getKey());
    Bytes end = bytes(permission.getRangeEnd());
    if (start.isEmpty() && end.isEmpty()) {
      return Optional.empty();
    }
    Bytes first = start.isEmpty() ? FIRST_KEY : start;
    boolean holdsKeys = end.isEmpty() || end.equals(FIRST_KEY) || end.compareTo(first) > 0;
    return holdsKeys ? Optional.of(new KeyRange(first, end)) : Optional.empty();
  }
}
