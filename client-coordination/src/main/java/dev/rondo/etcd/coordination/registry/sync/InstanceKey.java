package dev.rondo.etcd.coordination.registry.sync;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import java.util.Objects;
import java.util.Optional;

/**
 * The service name and the instance ID in a key of the form {@code root/service/id}. The last slash
 * separates the two, so a service name may contain slashes, but an ID may not.
 */
public record InstanceKey(String service, String id) {
  /** Validates the service name and the ID. */
  public InstanceKey {
    checkService(service);
    Objects.requireNonNull(id, "id");
    if (id.isEmpty() || id.contains("/") || !isValidUnicode(id)) {
      throw new IllegalArgumentException(
          "the id of an instance must be non-empty, valid Unicode without slashes, but was \""
              + id
              + '"');
    }
  }

  private static void checkService(String service) {
    Objects.requireNonNull(service, "service");
    if (service.isEmpty() || service.endsWith("/") || !isValidUnicode(service)) {
      throw new IllegalArgumentException(
          "the name of a service must be non-empty, valid Unicode that does not end with a slash,"
              + " but was \""
              + service
              + '"');
    }
  }

  /**
   * Returns whether {@code name} survives encoding as UTF-8. An unpaired surrogate would be stored
   * as a question mark.
   */
  private static boolean isValidUnicode(String name) {
    return Bytes.utf8(name).utf8().equals(name);
  }

  /**
   * Returns the key range of a service's instances. It includes nested services, such as {@code
   * orders/v2} for {@code orders}.
   */
  public static KeyRange range(String root, String service) {
    checkService(service);
    return KeyRange.prefix(root + service + "/");
  }

  /**
   * Parses a key under {@code root}. Returns empty if the key does not have the form of an instance
   * key.
   */
  static Optional<InstanceKey> parse(String root, Bytes key) {
    String path = key.utf8().substring(root.length());
    int slash = path.lastIndexOf('/');
    try {
      InstanceKey parts =
          new InstanceKey(path.substring(0, Math.max(0, slash)), path.substring(slash + 1));
      return parts.below(root).equals(key)
          ? Optional.of(parts)
          : Optional.empty(); // the key is not valid UTF-8
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  Bytes below(String root) {
    return Bytes.utf8(root + service + "/" + id);
  }
}
