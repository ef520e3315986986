package dev.rondo.etcd.coordination.registry.sync;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import java.util.Objects;
import java.util.Optional;

/**
 * The two parts of the key {@code root/service/id}. The last slash separates them, so only a
 * service may have slashes in its name.
 */
public record InstanceKey(String service, String id) {
  /** Checks both parts. */
  public InstanceKey {
    checkService(service);
    Objects.requireNonNull(id, "id");
    if (id.isEmpty() || id.contains("/") || !isText(id)) {
      throw new IllegalArgumentException(
          "the id of an instance must be non-empty, valid Unicode without slashes, but was \""
              + id
              + '"');
    }
  }

  private static void checkService(String service) {
    Objects.requireNonNull(service, "service");
    if (service.isEmpty() || service.endsWith("/") || !isText(service)) {
      throw new IllegalArgumentException(
          "the name of a service must be non-empty, valid Unicode that does not end with a slash,"
              + " but was \""
              + service
              + '"');
    }
  }

  /** Half a surrogate pair would be stored as a question mark. */
  private static boolean isText(String name) {
    return Bytes.utf8(name).utf8().equals(name);
  }

  /** Returns the keys of a service's instances, and those of the services below it. */
  public static KeyRange range(String root, String service) {
    checkService(service);
    return KeyRange.prefix(root + service + "/");
  }

  /** Splits a key below {@code root}; empty if it is not the key of an instance. */
  static Optional<InstanceKey> parse(String root, Bytes key) {
    String path = key.utf8().substring(root.length());
    int slash = path.lastIndexOf('/');
    try {
      InstanceKey parts =
          new InstanceKey(path.substring(0, Math.max(0, slash)), path.substring(slash + 1));
      return parts.below(root).equals(key)
          ? Optional.of(parts)
          : Optional.empty(); // or it is not UTF-8
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  Bytes below(String root) {
    return Bytes.utf8(root + service + "/" + id);
  }
}
