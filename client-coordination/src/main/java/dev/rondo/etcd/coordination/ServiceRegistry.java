package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.coordination.registry.ServiceDirectory;
import dev.rondo.etcd.coordination.registry.ServiceRegistration;
import dev.rondo.etcd.coordination.registry.sync.CachedDirectory;
import dev.rondo.etcd.coordination.registry.sync.InstanceKey;
import dev.rondo.etcd.coordination.registry.sync.LeasedRegistration;
import dev.rondo.etcd.coordination.registry.sync.RegistryContext;
import java.time.Duration;
import java.util.Objects;

/**
 * Service discovery: registers the instances of services in etcd, and looks them up. Get a registry
 * from {@link CoordinationClient#registry}. Its methods never block, and work even while etcd is
 * unreachable. Immutable and thread-safe.
 *
 * <pre>{@code
 * ServiceRegistry<String> registry = coordination.registry("services/", Codec.utf8());
 * try (ServiceRegistration<String> self = registry.register("orders", "orders-1", "10.0.0.7:8080");
 *     ServiceDirectory<String> directory = registry.directory()) {
 *   directory.awaitLoaded(Duration.ofSeconds(30));
 *   Map<String, String> payments = directory.instances("payments");
 * }
 * }</pre>
 *
 * <p>Each instance keeps a {@link ServiceRegistration}, which is its entry in etcd. Each caller
 * keeps a {@link ServiceDirectory}, which is a local view of the registered instances.
 *
 * <p>An instance is stored in the key {@code root/service/id}. Groups use the same layout, so you
 * can also read a service as a {@link Group}.
 *
 * @param <T> the type of each instance's value, such as an address
 */
public final class ServiceRegistry<T> {
  private static final Duration GRACE = Duration.ofSeconds(5);

  private final RegistryContext<T> context;
  private final Duration ttl;
  private final Duration grace;

  ServiceRegistry(RegistryContext<T> context, Duration ttl) {
    this(context, ttl, GRACE);
  }

  private ServiceRegistry(RegistryContext<T> context, Duration ttl, Duration grace) {
    this.context = context;
    this.ttl = ttl;
    this.grace = grace;
  }

  /**
   * Returns the root prefix of all keys in this registry. It ends with a slash, unless it is empty.
   */
  public String root() {
    return context.root();
  }

  /**
   * Returns a registry whose registrations use the given TTL (time to live). The TTL determines how
   * long a crashed instance stays listed. The default is {@link CoordinationClient#ttl}.
   *
   * @param ttl at least one second; rounded up to whole seconds, and etcd may grant a longer TTL
   */
  public ServiceRegistry<T> withTtl(Duration ttl) {
    Recipes.checkTtl(ttl);
    return new ServiceRegistry<>(context, ttl, grace);
  }

  /**
   * Returns a registry whose directories use the given grace period. If all instances of a service
   * vanish within one second, they may still be running and have only lost their leases. A
   * directory therefore continues to list them for the grace period, which gives them time to
   * register again.
   *
   * <p>An instance that leaves by closing its registration gets no grace period. If a new instance
   * registers, the grace period ends. If only a single instance has vanished, it stays listed for
   * at most half a second, unless the directory has missed changes, for example because etcd was
   * restored from a backup.
   *
   * @param grace 5 seconds by default; zero turns the grace period off
   */
  public ServiceRegistry<T> withGrace(Duration grace) {
    if (Objects.requireNonNull(grace, "grace").isNegative()) {
      throw new IllegalArgumentException(
          "grace must not be negative, but was " + DurationText.of(grace));
    }
    return new ServiceRegistry<>(context, ttl, grace);
  }

  /**
   * Registers an instance in the background, and keeps it registered until you close the result. If
   * authentication is enabled, the etcd user needs permission to read and write the instance's key.
   * The registration reads no other keys.
   *
   * @param service the service name; may contain slashes, but must not end with a slash
   * @param id unique within the service, and without slashes. If another instance already has this
   *     ID, the new instance replaces it, and the other instance comes back when the new instance
   *     leaves
   * @param value what callers see for this instance, such as its address
   */
  public ServiceRegistration<T> register(String service, String id, T value) {
    var registration = new LeasedRegistration<>(context, new InstanceKey(service, id), value, ttl);
    registration.start();
    return registration;
  }

  /**
   * Opens a directory of all services, which loads in the background and stays up to date until you
   * close it. The directory caches all keys under the root prefix, so store other data elsewhere.
   */
  public ServiceDirectory<T> directory() {
    return follow(root().isEmpty() ? KeyRange.all() : KeyRange.prefix(root()));
  }

  /**
   * Opens a directory of one service, which loads in the background and stays up to date until you
   * close it. The directory also contains nested services: for {@code orders}, it includes the
   * service {@code orders/v2}. The etcd user needs read permission only for the keys of these
   * services.
   */
  public ServiceDirectory<T> directory(String service) {
    return follow(InstanceKey.range(root(), service));
  }

  private ServiceDirectory<T> follow(KeyRange keys) {
    var directory = new CachedDirectory<>(context, keys, grace);
    directory.start();
    return directory;
  }

  @Override
  public String toString() {
    return "ServiceRegistry[root=%s, ttl=%s, grace=%s]"
        .formatted(root(), DurationText.of(ttl), DurationText.of(grace));
  }
}
