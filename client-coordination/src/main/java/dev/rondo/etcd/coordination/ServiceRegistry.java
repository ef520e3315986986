package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.internal.units.DurationText;
import dev.rondo.etcd.coordination.registry.ServiceDirectory;
import dev.rondo.etcd.coordination.registry.ServiceRegistration;
import dev.rondo.etcd.coordination.registry.sync.CachedDirectory;
import dev.rondo.etcd.coordination.registry.sync.InstanceKey;
import dev.rondo.etcd.coordination.registry.sync.LeasedRegistration;
import dev.rondo.etcd.coordination.registry.sync.RegistryContext;
import java.time.Duration;
import java.util.Objects;

/**
 * Registers the instances of services, and finds them. None of its methods blocks, or needs etcd to
 * be up. Immutable and safe for use by many threads.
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
 * <p>The key of an instance is {@code root/service/id}, so a service is also a {@link Group}.
 *
 * @param <T> the type of the instances' values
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

  /** Returns the prefix of all keys. It ends with a slash, unless it is empty. */
  public String root() {
    return context.root();
  }

  /**
   * Returns a registry whose registrations have this time to live. It is how long a crashed
   * instance stays listed.
   *
   * @param ttl at least one second, and {@link CoordinationClient#ttl} by default; rounded up to
   *     whole seconds, and the server may grant more
   */
  public ServiceRegistry<T> withTtl(Duration ttl) {
    Recipes.checkTtl(ttl);
    return new ServiceRegistry<>(context, ttl, grace);
  }

  /**
   * Returns a registry whose directories keep the last list of a service for this long when all its
   * instances vanish within a second, because their leases may just have been lost. Registrations
   * that leave get no grace, and a new instance ends it. A single instance is kept for at most half
   * a second, unless the directory has missed changes.
   *
   * @param grace 5 seconds by default; zero for none
   */
  public ServiceRegistry<T> withGrace(Duration grace) {
    if (Objects.requireNonNull(grace, "grace").isNegative()) {
      throw new IllegalArgumentException(
          "grace must not be negative, but was " + DurationText.of(grace));
    }
    return new ServiceRegistry<>(context, ttl, grace);
  }

  /**
   * Registers an instance until the result is closed. It needs the permission to read and write its
   * own key, and reads no other.
   *
   * @param service may contain slashes, but not end with one
   * @param id without slashes, and different for each instance. An instance with the same id is
   *     replaced, and comes back when this one leaves
   */
  public ServiceRegistration<T> register(String service, String id, T value) {
    var registration = new LeasedRegistration<>(context, new InstanceKey(service, id), value, ttl);
    registration.start();
    return registration;
  }

  /**
   * Follows all services until the result is closed. It caches all keys below the root, so keep
   * other data elsewhere.
   */
  public ServiceDirectory<T> directory() {
    return follow(root().isEmpty() ? KeyRange.all() : KeyRange.prefix(root()));
  }

  /**
   * Follows one service, and those whose names continue its name with a slash, until the result is
   * closed. It needs no permission for other keys.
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
