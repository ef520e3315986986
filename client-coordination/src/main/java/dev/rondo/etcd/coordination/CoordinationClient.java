package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.internal.units.DurationText;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.internal.time.TaskLoop;
import dev.rondo.etcd.coordination.registry.sync.RegistryContext;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.lease.LeaseClient;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Locks, elections, groups, service registries and counters. Safe for use by many threads.
 *
 * <pre>{@code
 * CoordinationClient coordination = CoordinationClient.over(connection);
 * try (HeldLock held = coordination.lock("reports").acquire(Duration.ofSeconds(30))) {
 *   held.kv().put("last-report", "2026-12");
 * }
 * }</pre>
 *
 * <p>Locks and elections use the keys below {@code name/}, as Go's {@code concurrency} package and
 * {@code etcdctl lock} do, so that all of them exclude each other. A lock, a semaphore and an
 * election need different names. Keep your own keys elsewhere: Go and {@code etcdctl} wait for
 * every key below {@code name/}.
 */
public final class CoordinationClient {
  private static final Duration TTL = Duration.ofSeconds(10);

  private final Recipes recipes;
  private final LeaseClient leases;

  private CoordinationClient(Recipes recipes, LeaseClient leases) {
    this.recipes = recipes;
    this.leases = leases;
  }

  /** Returns a client that uses {@code connection}. The caller closes the connection. */
  public static CoordinationClient over(Connection connection) {
    Objects.requireNonNull(connection, "connection");
    TaskLoop tasks = TaskLoop.onPool(Scheduler.of(connection));
    KvClient kv = KvClient.over(connection);
    LeaseClient leases = LeaseClient.over(connection);
    Recipes recipes =
        new Recipes(
            connection,
            kv,
            kv.async()
                .with(
                    settings ->
                        settings
                            .executor(tasks)
                            .background(true)
                            .idempotent(false)
                            .batching(false)),
            tasks,
            connection.executor(),
            new SessionSource(new SharedSessions(connection, tasks), leases, TTL, null),
            null);
    return new CoordinationClient(recipes, leases);
  }

  /**
   * Returns a client whose locks, elections, group members and service registrations have this time
   * to live. It is how long others wait for a process that has crashed.
   *
   * <p>There is nothing to close. Locks and elections share one session for each time to live,
   * which is opened when it is needed, and given up when it has been idle for 30 to 60 seconds.
   *
   * @param ttl at least one second; rounded up to whole seconds, and the server may grant more
   */
  public CoordinationClient withTtl(Duration ttl) {
    Recipes.checkTtl(ttl);
    return new CoordinationClient(recipes.with(recipes.sessions().withTtl(ttl, leases)), leases);
  }

  /** Returns the time to live that {@link #withTtl} has set; 10 seconds by default. */
  public Duration ttl() {
    return recipes.sessions().ttl();
  }

  /**
   * Returns a client whose locks and elections say who holds them. {@link Lock#holders} returns the
   * name, and the key of each contender ends with it.
   *
   * @param name such as that of the host; 1 to 128 characters, and no slashes or control characters
   */
  public CoordinationClient withHolderName(String name) {
    QueueRole.checkHolderName(name);
    return new CoordinationClient(recipes.withHolderName(name), leases);
  }

  /**
   * Returns a client whose locks and elections use {@code session}.
   *
   * @throws IllegalArgumentException if the session belongs to another connection
   */
  public CoordinationClient with(Session session) {
    Objects.requireNonNull(session, "session");
    if (!session.isOf(recipes.connection())) {
      throw new IllegalArgumentException("the session must belong to the same connection");
    }
    return new CoordinationClient(recipes.with(recipes.sessions().with(session)), leases);
  }

  /** Returns a client with changed call settings; see {@link #with(CallSettings)}. */
  public CoordinationClient with(Consumer<CallSettings.Builder> changes) {
    Objects.requireNonNull(changes, "changes");
    return with(recipes.kv().settings().with(changes));
  }

  /**
   * Returns a client with these call settings in place of all current ones. It shares the session
   * of this one, which keeps its settings. The wait for a lock or an election has a timeout of its
   * own, and {@code idempotent} concerns only the writes of {@link HeldLock#kv}.
   */
  public CoordinationClient with(CallSettings settings) {
    return new CoordinationClient(recipes.with(settings), leases.with(settings));
  }

  /** Returns a client that opens sessions and groups without blocking. */
  public AsyncCoordinationClient async() {
    return new AsyncCoordinationClient(recipes, leases);
  }

  /** Opens a session that ends a tenth of its time to live before its lease can expire. */
  public Session session(Duration ttl) {
    return session(ttl, Session.margin(ttl));
  }

  /**
   * Opens a session.
   *
   * @param ttl at least one second; rounded up to whole seconds, and the server may grant more
   * @param margin how long before its lease can expire the session ends, so that its holder has
   *     time to stop; at most a third of the time to live
   */
  public Session session(Duration ttl, Duration margin) {
    Session.check(ttl, margin);
    KeptLease lease = leases.keep(ttl);
    try {
      return new Session(recipes.connection(), lease, margin, recipes.tasks());
    } catch (IllegalArgumentException e) {
      lease.close();
      throw e;
    }
  }

  /** Returns a client for the keys under {@code prefix}; see {@link KvClient#namespace(String)}. */
  public CoordinationClient namespace(String prefix) {
    Objects.requireNonNull(prefix, "prefix");
    return namespace(Bytes.utf8(prefix));
  }

  /** Returns a client for the keys under {@code prefix}; see {@link KvClient#namespace(Bytes)}. */
  public CoordinationClient namespace(Bytes prefix) {
    Objects.requireNonNull(prefix, "prefix");
    return new CoordinationClient(recipes.namespace(prefix), leases.namespace(prefix));
  }

  /**
   * Returns an exclusive lock. It is also the lock for writers, if there are readers: see {@link
   * #readLock}.
   */
  public Lock lock(String name) {
    return new Lock(recipes, new QueueRole("lock", name, 1, false, Bytes.EMPTY));
  }

  /**
   * Returns {@link #lock} as a reentrant {@link java.util.concurrent.locks.Lock}. Keep it: each
   * call returns a new object, and a thread that locks two of the same name waits for itself.
   */
  public FencedLock reentrantLock(String name) {
    return new FencedLock(recipes, lock(name));
  }

  /**
   * Returns a lock that many readers hold at a time, but never together with a holder of {@link
   * #lock} with the same name.
   */
  public Lock readLock(String name) {
    return new Lock(recipes, new QueueRole("read lock", name, 1, true, Bytes.EMPTY));
  }

  /**
   * Returns a lock that several processes hold at a time.
   *
   * @param permits how many; others must use the same number, and a contender that does not fails
   *     with {@code FAILED_PRECONDITION}
   */
  public Lock semaphore(String name, int permits) {
    return new Lock(recipes, QueueRole.semaphore(name, permits));
  }

  /** Returns an election. */
  public Election election(String name) {
    return new Election(recipes, name);
  }

  /**
   * Follows the members of a group, and blocks until they are known. A member that ends without
   * leaving disappears after this client's {@linkplain #ttl time to live}. The caller closes the
   * group.
   */
  public Group group(String name) {
    return group(name, ttl());
  }

  /**
   * Does the same as {@link #group(String)} with another time to live for members.
   *
   * @param ttl at least one second; rounded up to whole seconds, and the server may grant more
   */
  public Group group(String name, Duration ttl) {
    Recipes.checkTtl(ttl);
    return new Group(recipes.kv().cache(Group.keys(name)), leases, ttl);
  }

  /**
   * Returns a registry of services, with this client's {@linkplain #ttl time to live}.
   *
   * @param root the prefix of its keys, such as {@code services/}; a missing slash is added, unless
   *     the root is empty
   * @param codec converts the values of the instances
   */
  public <T> ServiceRegistry<T> registry(String root, Codec<T> codec) {
    Objects.requireNonNull(root, "root");
    Objects.requireNonNull(codec, "codec");
    String prefix = root.isEmpty() || root.endsWith("/") ? root : root + "/";
    return new ServiceRegistry<>(
        new RegistryContext<>(recipes.connection(), recipes.kv(), leases, prefix, codec), ttl());
  }

  /** Returns a counter. Keep it: it remembers the ids that it has reserved. */
  public Counter counter(String name) {
    return new Counter(recipes, name);
  }

  @Override
  public String toString() {
    return "CoordinationClient[ttl=" + DurationText.of(ttl()) + "]";
  }
}
