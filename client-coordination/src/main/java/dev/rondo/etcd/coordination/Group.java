package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
import dev.rondo.etcd.api.internal.units.DurationText;
import dev.rondo.etcd.kv.cache.CacheBatch;
import dev.rondo.etcd.kv.cache.CacheListener;
import dev.rondo.etcd.kv.cache.CacheSnapshot;
import dev.rondo.etcd.kv.cache.CacheSubscription;
import dev.rondo.etcd.kv.cache.KeyCache;
import dev.rondo.etcd.lease.LeaseClient;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A group of processes that see each other. For services and their callers, use a {@link
 * ServiceRegistry}. Safe for use by many threads.
 *
 * <pre>{@code
 * try (Group workers = coordination.group("workers");
 *     GroupMember self = workers.join("10.0.0.7:8080", "idle")) {
 *   workers.members().forEach((name, value) -> System.out.println(name + " is " + value));
 * }
 * }</pre>
 *
 * <p>A member that ends without leaving disappears after its time to live. The key of a member is
 * {@code group/name}, and its value is the member's. A key without a lease or a name is no member,
 * and causes a warning. Names may have slashes, so the members of {@code workers/eu} are also
 * members of {@code workers}.
 */
public final class Group implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Group.class);

  private final LeaseClient leases;
  private final Bytes prefix;
  private final Duration ttl;
  private final KeyCache members;
  private final AtomicBoolean hasWarned = new AtomicBoolean(); // until the other keys are gone

  /** Creates a group over a cache of its {@link #keys}. */
  Group(KeyCache members, LeaseClient leases, Duration ttl) {
    this.leases = leases;
    this.prefix = members.range().start();
    this.ttl = ttl;
    this.members = members;
  }

  /** Returns the keys of the members of a group. */
  static KeyRange keys(String name) {
    Recipes.checkName(name);
    return KeyRange.prefix(name + "/");
  }

  /**
   * Registers a member until it is closed. If its lease is lost, for example because no member of
   * the cluster could be reached for a while, or if its key is deleted, the client registers it
   * again.
   *
   * @param name different for each member, such as its address; a member of the same name is
   *     replaced, and comes back when this one leaves
   */
  public GroupMember join(String name, String value) {
    Recipes.checkName(name);
    Objects.requireNonNull(value, "value");
    return GroupMember.register(leases.selfHealing(ttl), prefix.append(Bytes.utf8(name)), value);
  }

  /**
   * Returns the names of all members with their values, ordered by name, without a call to the
   * cluster.
   */
  public Map<String, String> members() {
    return members(members.snapshot());
  }

  private Map<String, String> members(CacheSnapshot snapshot) {
    Map<String, String> found = new TreeMap<>();
    Bytes ignored = null;
    for (KeyValue kv : snapshot.map().values()) {
      if (kv.lease().isNone() || kv.key().equals(prefix)) {
        ignored = kv.key();
      } else {
        found.put(kv.key().from(prefix.size()).utf8(), kv.value().utf8());
      }
    }
    if (!hasWarned.getAndSet(ignored != null) && ignored != null) {
      log.warn(
          "a group ignores {}, because that key has no lease or no member name. Delete the key;"
              + " if its member is still running, that member then rejoins. To edit a member's"
              + " value, use etcdctl put --ignore-lease",
          KeyRange.key(ignored));
    }
    return found;
  }

  /**
   * Calls {@code listener} with the current members, and again after each change. The listener runs
   * on the connection's executor.
   *
   * @return close it to stop
   */
  public CacheSubscription onChange(Consumer<Map<String, String>> listener) {
    Objects.requireNonNull(listener, "listener");
    return members.onChange(
        new CacheListener() {
          @Override
          public void onStart(CacheSnapshot start) {
            listener.accept(members(start));
          }

          @Override
          public void onChange(CacheBatch batch) {
            listener.accept(members());
          }
        });
  }

  /** Stops following the members. Those that joined through this object stay registered. */
  @Override
  public void close() {
    members.close();
  }

  @Override
  public String toString() {
    return "Group[keys=" + members.range() + ", ttl=" + DurationText.of(ttl) + "]";
  }
}
