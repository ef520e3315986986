package dev.rondo.etcd.coordination;

import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.runtime.TaskLoop;
import dev.rondo.etcd.coordination.mirror.QueueMirrors;
import dev.rondo.etcd.coordination.registry.sync.RegistryContext;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.lease.LeaseClient;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * The entry point for distributed locks, leader election, group membership, service discovery and
 * counters. Get an instance from {@code Etcd.coordination()}, or create one with {@link #over}.
 * Immutable and thread-safe. There is nothing to close.
 *
 * <pre>{@code
 * CoordinationClient coordination = CoordinationClient.over(connection);
 * try (HeldLock held = coordination.lock("locks/reports").acquire(Duration.ofSeconds(30))) {
 *   held.kv().put("last-report", "2026-12");
 * }
 * }</pre>
 *
 * <p>Locks and leaderships are kept alive by a {@link Session}: a lease that the client opens when
 * it is needed, and renews in the background. If the process crashes, the lease expires after its
 * {@linkplain #withTtl TTL} (time to live), and another process can take over.
 *
 * <p>A lock or an election stores its keys under the prefix {@code name/}. The {@code concurrency}
 * package of etcd's Go client and {@code etcdctl lock} use the same layout, so they can share a
 * lock with this client. Because locks, semaphores and elections all use this layout, give them
 * different names. Do not store your own keys under {@code name/}: they make the lock slower, and
 * the Go client and {@code etcdctl} would wait for them to be deleted. Names such as {@code
 * locks/orders} keep locks apart from data.
 */
public final class CoordinationClient {
  private static final Duration TTL = Duration.ofSeconds(10);

  private final Recipes recipes;
  private final LeaseClient leases;

  private CoordinationClient(Recipes recipes, LeaseClient leases) {
    this.recipes = recipes;
    this.leases = leases;
  }

  /**
   * Creates a client that uses {@code connection}. The caller remains responsible for closing the
   * connection.
   */
  public static CoordinationClient over(Connection connection) {
    Objects.requireNonNull(connection, "connection");
    TaskLoop tasks = TaskLoop.onPool(Calls.over(connection).scheduler());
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
                            .unmergedWatches()
                            .batching(false)),
            tasks,
            connection.executor(),
            new SessionSource(new SharedSessions(connection, tasks), leases, TTL, null),
            new QueueMirrors(tasks),
            null,
            Bytes.EMPTY);
    return new CoordinationClient(recipes, leases);
  }

  /**
   * Returns a client whose locks, elections, group members and service registrations use the given
   * TTL (time to live). The TTL determines how long other processes have to wait after this process
   * has crashed. It does not limit how long you can hold a lock.
   *
   * <p>Locks and elections with the same TTL share one {@link Session}, except that a {@link
   * Campaign} opens its own sessions. You do not have to close the shared session: the client opens
   * it when it is needed, and ends it after it has been idle for 30 to 60 seconds.
   *
   * <p>This method overrides an earlier call of {@link #with(Session)}: the returned client uses
   * the shared session instead.
   *
   * @param ttl at least one second; rounded up to whole seconds, and etcd may grant a longer TTL
   */
  public CoordinationClient withTtl(Duration ttl) {
    Recipes.checkTtl(ttl);
    return new CoordinationClient(recipes.with(recipes.sessions().withTtl(ttl, leases)), leases);
  }

  /**
   * Returns the TTL (time to live) that was set with {@link #withTtl}. The default is 10 seconds.
   */
  public Duration ttl() {
    return recipes.sessions().ttl();
  }

  /**
   * Returns a client that labels its locks and elections with a holder name, so that other
   * processes can see who holds them. The client appends the holder name to the keys of its locks
   * and elections, and {@link Lock#holders} returns the holder name.
   *
   * @param name for example the host name; 1 to 128 characters, without slashes or control
   *     characters
   */
  public CoordinationClient withHolderName(String name) {
    QueueRole.checkHolderName(name);
    return new CoordinationClient(recipes.withHolderName(name), leases);
  }

  /**
   * Returns a client whose locks and elections use {@code session} instead of a shared session. The
   * caller remains responsible for closing the session, and the client does not replace it when it
   * ends.
   *
   * @throws IllegalArgumentException if the session belongs to another connection
   */
  public CoordinationClient with(Session session) {
    Objects.requireNonNull(session, "session");
    if (!session.isOf(recipes.connection())) {
      throw new IllegalArgumentException(
          "the session must belong to the same connection as this client; open the session with"
              + " this client");
    }
    return new CoordinationClient(recipes.with(recipes.sessions().with(session)), leases);
  }

  /**
   * Returns a client whose call settings are the current settings with {@code changes} applied; see
   * {@link #with(CallSettings)}.
   */
  public CoordinationClient with(Consumer<CallSettings.Builder> changes) {
    Objects.requireNonNull(changes, "changes");
    return with(recipes.kv().settings().with(changes));
  }

  /**
   * Returns a client that uses {@code settings} instead of all current call settings. The new
   * client shares this client's session. The new settings do not apply to the requests that grant,
   * renew and revoke that session's lease.
   *
   * <p>{@link Lock#acquire} and {@link Election#campaign} use the timeout that you pass to them
   * instead of the call timeout.
   *
   * <p>The setting {@code idempotent} has no effect when the client acquires or releases a lock,
   * updates a counter or registers an instance. The client decides by itself whether to retry those
   * writes. For example, {@link Counter#add} is not retried after an unknown outcome unless you
   * turn on {@code exactlyOnce}. Your own calls through {@link HeldLock#kv} use every setting,
   * including {@code idempotent}.
   */
  public CoordinationClient with(CallSettings settings) {
    return new CoordinationClient(recipes.with(settings), leases.with(settings));
  }

  /**
   * Returns an asynchronous client, whose {@code session} and {@code group} methods return futures.
   * Locks, elections and counters have their own asynchronous methods, such as {@link
   * Lock#acquireAsync}.
   */
  public AsyncCoordinationClient async() {
    return new AsyncCoordinationClient(recipes, leases);
  }

  /**
   * Opens a session with the default margin, which is a tenth of the TTL; see {@link
   * #session(Duration, Duration)}.
   */
  public Session session(Duration ttl) {
    return session(ttl, Session.margin(ttl));
  }

  /**
   * Opens a session, and blocks until etcd has granted its lease. Pass the session to {@link
   * #with(Session)} to use it for locks and elections, and close it when you are done.
   *
   * @param ttl the time to live of the lease; at least one second. It is rounded up to whole
   *     seconds, and etcd may grant a longer TTL
   * @param margin how much time lock holders get to stop their work. If the lease cannot be
   *     renewed, the session ends this long before the lease can expire in etcd. From zero to a
   *     third of the TTL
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
    var leasesInside = leases.namespace(prefix); // checks the prefix
    return new CoordinationClient(recipes.namespace(Bytes.utf8(prefix)), leasesInside);
  }

  /** Returns a client for the keys under {@code prefix}; see {@link KvClient#namespace(Bytes)}. */
  public CoordinationClient namespace(Bytes prefix) {
    Objects.requireNonNull(prefix, "prefix");
    return new CoordinationClient(recipes.namespace(prefix), leases.namespace(prefix));
  }

  /**
   * Returns the exclusive lock with this name, without acquiring it. This lock also serves as the
   * write lock for the {@link #readLock} with the same name.
   */
  public Lock lock(String name) {
    return new Lock(recipes, new QueueRole("lock", name, 1, false, Bytes.EMPTY));
  }

  /**
   * Returns the exclusive {@link #lock} with this name as a reentrant {@link
   * java.util.concurrent.locks.Lock}. Keep the result and share it between your threads. Each call
   * returns a new object, and reentrancy works only within one object, so a thread that locks two
   * objects with the same name waits for itself.
   */
  public FencedLock reentrantLock(String name) {
    return new FencedLock(recipes, lock(name));
  }

  /**
   * Returns the read lock with this name, without acquiring it. Any number of readers can hold it
   * at the same time, but never while a writer holds the exclusive {@link #lock} with the same
   * name.
   */
  public Lock readLock(String name) {
    return new Lock(recipes, new QueueRole("read lock", name, 1, true, Bytes.EMPTY));
  }

  /**
   * Returns a distributed semaphore: a lock that can have up to {@code permits} holders at the same
   * time. Each acquisition takes one permit.
   *
   * @param permits at least 1. All processes must use the same number; an acquisition whose number
   *     differs from that of the current holders fails with {@code FAILED_PRECONDITION}
   */
  public Lock semaphore(String name, int permits) {
    return new Lock(recipes, QueueRole.semaphore(name, permits));
  }

  /**
   * Returns the leader election with this name. This sends no request, and does not make this
   * process a candidate.
   */
  public Election election(String name) {
    return new Election(recipes, name);
  }

  /**
   * Opens a group, and blocks until its current members have been loaded. The group then watches
   * for changes until you close it. If this process joins the group and crashes, it stays listed
   * until this client's {@linkplain #ttl TTL} has passed.
   */
  public Group group(String name) {
    return group(name, ttl());
  }

  /**
   * Opens a group like {@link #group(String)}, with a different TTL for the members that join
   * through it.
   *
   * @param ttl at least one second; rounded up to whole seconds, and etcd may grant a longer TTL
   */
  public Group group(String name, Duration ttl) {
    Recipes.checkTtl(ttl);
    return new Group(recipes.kvForWatches().cache(Group.keys(name)), leases, ttl);
  }

  /**
   * Returns a service registry for service discovery. Its registrations use this client's
   * {@linkplain #ttl TTL}.
   *
   * @param root the prefix of all keys in the registry, such as {@code services/}. A trailing slash
   *     is added if it is missing, unless the root is empty
   * @param codec encodes and decodes the value of each instance, such as its address
   */
  public <T> ServiceRegistry<T> registry(String root, Codec<T> codec) {
    Objects.requireNonNull(root, "root");
    Objects.requireNonNull(codec, "codec");
    String prefix = root.isEmpty() || root.endsWith("/") ? root : root + "/";
    return new ServiceRegistry<>(
        new RegistryContext<>(recipes.connection(), recipes.kv(), leases, prefix, codec), ttl());
  }

  /**
   * Returns the distributed counter that is stored in the key {@code name}.
   *
   * <p>If you generate IDs with {@link Counter#next(int)}, keep and reuse the result. Each {@code
   * Counter} object reserves a block of IDs, and hands them out locally. A new object still returns
   * unique IDs, but it has to reserve a new block, and the rest of the old block is wasted.
   */
  public Counter counter(String name) {
    return new Counter(recipes, name);
  }

  /**
   * Returns whether any lock, read lock or semaphore permit is currently held through this client's
   * connection, in any namespace. Leaderships do not count. This method sends no request. At
   * shutdown, it tells you whether closing the connection would abandon a lock.
   */
  public boolean holdsLocks() {
    return recipes.heldLocks().isAnyHeldExcept(Election.OPERATION);
  }

  /**
   * Prepares for closing the connection: stops all acquisitions, and waits until the locks, read
   * locks and semaphore permits that are held through the connection have been released or lost.
   * Afterwards, {@link #holdsLocks} tells you whether any are left.
   *
   * <p>From this call on, every attempt to acquire a lock or a leadership through the connection
   * fails with {@code CLOSED}. That includes the attempts that are already waiting, whose keys the
   * client removes. This cannot be undone. The owner of a {@link FencedLock} can still lock it
   * again, and all other calls continue to work.
   *
   * <p>This method does not wait for leaderships. It also does not wait for a lock that was
   * acquired by the calling thread, or by a thread that has called {@code System.exit}, because
   * those threads cannot release their locks meanwhile. A lock that was acquired asynchronously
   * belongs to no thread, so this method always waits for it.
   *
   * <p>An interrupt during the wait ends the wait, but an interrupt before the call does not. In
   * both cases, the interrupt flag stays set.
   *
   * @param timeout the maximum time to wait; zero or less only stops the acquisitions
   */
  public void drainLocks(Duration timeout) {
    Objects.requireNonNull(timeout, "timeout");
    recipes.heldLocks().drain(recipes.scheduler(), Election.OPERATION, timeout);
  }

  @Override
  public String toString() {
    return "CoordinationClient[ttl=" + DurationText.of(ttl()) + "]";
  }
}
