package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.api.KeyValue;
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
 * Group membership: a live list of the processes that have joined a named group. Get an instance
 * from {@link CoordinationClient#group(String)}. Thread-safe. If clients need to find the instances
 * of a service, use a {@link ServiceRegistry} instead.
 *
 * <pre>{@code
 * try (Group workers = coordination.group("workers");
 *     GroupMember self = workers.join("10.0.0.7:8080", "idle")) {
 *   workers.members().forEach((name, value) -> System.out.println(name + " is " + value));
 * }
 * }</pre>
 *
 * <p>Each member's value is stored in the key {@code group/name}, which is attached to a lease. If
 * a member crashes, it disappears when that lease expires. The group ignores a key that has no
 * lease or no member name, and logs a warning. Member names may contain slashes, so the members of
 * the group {@code workers/eu} also appear in the group {@code workers}.
 */
public final class Group implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Group.class);

  private final LeaseClient leases;
  private final Bytes prefix;
  private final Duration ttl;
  private final KeyCache members;
  private final AtomicBoolean hasWarned = new AtomicBoolean(); // reset once no key is ignored

  /**
   * Creates a group that reads its members from {@code members}, a cache of the group's {@link
   * #keys}.
   */
  Group(KeyCache members, LeaseClient leases, Duration ttl) {
    this.leases = leases;
    this.prefix = members.range().start();
    this.ttl = ttl;
    this.members = members;
  }

  /** Returns the key range that holds the members of the group with this name. */
  static KeyRange keys(String name) {
    Recipes.checkName(name);
    return KeyRange.prefix(name + "/");
  }

  /**
   * Adds a member to the group, and blocks until etcd has stored it. The member stays in the group
   * until you close the result. The client registers the member again if its key is deleted or its
   * lease is lost, for example after etcd has been unreachable for a while.
   *
   * @param name unique within the group, for example the process's address. If another member
   *     already has this name, the new member replaces it, and the other member comes back when the
   *     new member leaves
   * @param value the value that other processes see for this member
   */
  public GroupMember join(String name, String value) {
    Recipes.checkName(name);
    Objects.requireNonNull(value, "value");
    return GroupMember.register(leases.selfHealing(ttl), prefix.append(Bytes.utf8(name)), value);
  }

  /**
   * Returns the value of each member by its name, sorted by name. This reads a local copy, and
   * sends no request to etcd.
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
          "a group ignores {}, because that key has no lease or no member name. If it is a"
              + " member's key, delete it, and the member rejoins if it is still running; move"
              + " other data out of the group's prefix. To edit a member's value, use etcdctl put"
              + " --ignore-lease",
          KeyRange.key(ignored));
    }
    return found;
  }

  /**
   * Calls {@code listener} with the current members, and again after each change. The listener runs
   * on the connection's executor.
   *
   * @return a subscription; close it to remove the listener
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

  /**
   * Stops watching the group. Members that joined through this object stay in the group until you
   * close their {@link GroupMember}.
   */
  @Override
  public void close() {
    members.close();
  }

  @Override
  public String toString() {
    return "Group[keys=" + members.range() + ", ttl=" + DurationText.of(ttl) + "]";
  }
}
