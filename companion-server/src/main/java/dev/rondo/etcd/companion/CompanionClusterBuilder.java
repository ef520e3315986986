package dev.rondo.etcd.companion;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.companion.auth.InitialUsers;
import dev.rondo.etcd.companion.console.ConsoleSettings;
import dev.rondo.etcd.companion.data.Disk;
import dev.rondo.etcd.companion.data.LocalDisk;
import dev.rondo.etcd.companion.engine.EngineSettings;
import dev.rondo.etcd.companion.engine.RequestLimits;
import dev.rondo.etcd.companion.text.UnitText;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Configures and starts a {@link CompanionCluster}. By default, the cluster has one member, which
 * listens on a free port of the loopback address without TLS.
 *
 * <pre>{@code
 * CompanionCluster cluster =
 *     CompanionCluster.builder().members(3).timings(Timings.FAST).start();
 * }</pre>
 *
 * <p>A builder is not thread-safe.
 */
public final class CompanionClusterBuilder {
  private static final Logger log = LoggerFactory.getLogger(CompanionCluster.class);
  private static final int MOST_MEMBERS = 9;

  private int members = 1;
  private Timings timings = Timings.CI;
  private @Nullable CompanionTls tls;
  private OptionalLong quota = OptionalLong.of(EngineSettings.DEFAULT_QUOTA); // empty: by heap
  private RequestLimits limits = RequestLimits.DEFAULT;
  private InitialUsers users = InitialUsers.NONE;
  private Duration tokenTtl = EngineSettings.DEFAULT_TOKEN_TTL;
  private CompanionAuthRules authRules = CompanionAuthRules.ETCD_3_5;
  private Duration watchProgressInterval = CompanionSettings.DEFAULT_PROGRESS_INTERVAL;
  private Duration leaseCheckpointInterval = CompanionSettings.DEFAULT_CHECKPOINT_INTERVAL;
  private boolean preVote = true;
  private int restartElectionTicks = CompanionSettings.WHOLE_ELECTION_TIMEOUT;
  private boolean strictReconfiguration = true;
  private int snapshotEntries = CompanionSettings.DEFAULT_SNAPSHOT_ENTRIES;
  private @Nullable Path dataDir;
  private boolean fsync = true;
  private @Nullable AutoCompaction autoCompaction;
  private @Nullable ConsoleSettings console;
  private @Nullable FrontSettings front;
  private Consumer<? super IllegalStateException> failureListener =
      failure -> log.error(failure.getMessage(), failure.getCause());
  private final Map<Integer, CompanionMemberOptions> memberOptions = new TreeMap<>();

  CompanionClusterBuilder() {}

  /**
   * Sets the number of members; the default is 1. A cluster of three members tolerates one failed
   * member, and a cluster of five tolerates two. An even number of members tolerates no more
   * failures than the next lower odd number.
   *
   * @param members 1 to 9
   */
  public CompanionClusterBuilder members(int members) {
    if (members < 1 || members > MOST_MEMBERS) {
      throw new IllegalArgumentException(
          "members must be 1 to " + MOST_MEMBERS + ", but was " + members);
    }
    this.members = members;
    return this;
  }

  /** Sets the Raft election timeout and heartbeat interval; the default is {@link Timings#CI}. */
  public CompanionClusterBuilder timings(Timings timings) {
    this.timings = timings;
    return this;
  }

  /**
   * Makes the members serve clients over TLS; the default is plaintext. Traffic between members
   * stays inside the JVM, and so needs no TLS.
   */
  public CompanionClusterBuilder tls(CompanionTls tls) {
    this.tls = tls;
    return this;
  }

  /**
   * Sets the options of the member with the given number, for example {@code member(0, member ->
   * member.listen("127.0.0.1", 2379))}. Members are numbered from 0.
   */
  public CompanionClusterBuilder member(int member, Consumer<CompanionMemberOptions> options) {
    options.accept(memberOptions.computeIfAbsent(member, any -> new CompanionMemberOptions()));
    return this;
  }

  /**
   * Sets the storage quota, which is the maximum size of each member's store in bytes; the default
   * is 2 GiB, as in etcd. A write that would exceed the quota is rejected and raises the {@code
   * NOSPACE} alarm.
   */
  public CompanionClusterBuilder quota(long bytes) {
    if (bytes <= 0) {
      throw new IllegalArgumentException("quota must be positive, but was " + bytes);
    }
    this.quota = OptionalLong.of(bytes);
    return this;
  }

  /**
   * Derives the {@link #quota} from the heap size, so that the cluster rejects writes before its
   * data fills the heap. The quota is the maximum heap size divided by {@code 2 * members + 1}, but
   * at most 2 GiB.
   */
  public CompanionClusterBuilder quotaFromHeap() {
    this.quota = OptionalLong.empty();
    return this;
  }

  /**
   * Sets the maximum size of a write, as etcd's {@code --max-request-bytes} does; the default is
   * 1.5 MiB.
   *
   * @param bytes 1 to 33,554,432, which is 32 MiB
   */
  public CompanionClusterBuilder maxRequestBytes(int bytes) {
    if (bytes < 1 || bytes > RequestLimits.MAX_BYTES) {
      throw new IllegalArgumentException(
          "maxRequestBytes must be 1 byte to %s, but was %s"
              .formatted(UnitText.size(RequestLimits.MAX_BYTES), UnitText.size(bytes)));
    }
    this.limits = new RequestLimits(bytes, limits.txnOps());
    return this;
  }

  /**
   * Sets the maximum number of conditions in a transaction, and the maximum number of operations in
   * each of its branches, as etcd's {@code --max-txn-ops} does; the default is 128.
   *
   * @param operations at least 1
   */
  public CompanionClusterBuilder maxTxnOps(int operations) {
    if (operations < 1) {
      throw new IllegalArgumentException("maxTxnOps must be at least 1, but was " + operations);
    }
    this.limits = new RequestLimits(limits.bytes(), operations);
    return this;
  }

  /**
   * Adds a user, and makes the cluster start with authentication enabled. By default, there are no
   * users and authentication is disabled.
   *
   * <p>The user {@code root} may do everything. Any other user gets a role with the same name as
   * the user, which may read and write the keys under the given prefixes. If you add other users
   * but not {@code root}, then {@code root} is created with a random password.
   *
   * <p>If the {@link #dataDir} has ever contained a user or a role, this method has no effect: the
   * cluster keeps the stored users and roles.
   *
   * @param prefixes the key prefixes that the user may access; the empty prefix stands for all
   *     keys. Pass no prefixes for {@code root}.
   */
  public CompanionClusterBuilder user(String name, String password, String... prefixes) {
    this.users = users.with(name, password, List.of(prefixes));
    return this;
  }

  /**
   * Sets how long a member accepts an authentication token after the token was last used at that
   * member, as etcd's {@code --auth-token-ttl} does; the default is 5 minutes.
   */
  public CompanionClusterBuilder tokenTtl(Duration ttl) {
    this.tokenTtl = positive("tokenTtl", ttl);
    return this;
  }

  /**
   * Selects which etcd version's permission rules apply while authentication is enabled. The
   * default is {@link CompanionAuthRules#ETCD_3_5}. To test whether a role has enough permissions
   * for a current etcd release, choose {@link CompanionAuthRules#ETCD_3_7}.
   *
   * <p>This setting does not change the etcd version that members report. It is not stored in the
   * {@link #dataDir}, so set it at each start.
   */
  public CompanionClusterBuilder authRules(CompanionAuthRules rules) {
    this.authRules = requireNonNull(rules, "rules");
    return this;
  }

  /**
   * Sets how often an idle watch receives a progress notification, if the client has requested
   * progress notifications for that watch. The default is 10 minutes, as in etcd.
   */
  public CompanionClusterBuilder watchProgressInterval(Duration interval) {
    this.watchProgressInterval = positive("watchProgressInterval", interval);
    return this;
  }

  /**
   * Sets how often the leader replicates the remaining TTL of each lease to the other members.
   * These checkpoints keep a new leader from resetting the leases to their full TTL. The default is
   * 5 minutes, as in etcd.
   */
  public CompanionClusterBuilder leaseCheckpointInterval(Duration interval) {
    this.leaseCheckpointInterval = positive("leaseCheckpointInterval", interval);
    return this;
  }

  /**
   * Enables or disables Raft's pre-vote, with which a member checks that it could win an election
   * before it starts one; the default is true. Pre-vote keeps a member that rejoins the cluster
   * after a partition from forcing the leader to step down (see section 9.6 of the Raft thesis).
   */
  public CompanionClusterBuilder preVote(boolean preVote) {
    this.preVote = preVote;
    return this;
  }

  /**
   * Sets how many heartbeat intervals a restarted member waits for a message from the leader before
   * the member starts an election. By default, the member waits for the whole election timeout.
   *
   * <p>A value of 1 reproduces the behaviour of etcd before 3.4: unless {@link #preVote} is
   * enabled, a member behind a slow link then forces the leader to step down each time the member
   * restarts.
   *
   * @param ticks at least 1
   */
  public CompanionClusterBuilder restartElectionTicks(int ticks) {
    if (ticks < 1) {
      throw new IllegalArgumentException(
          "restartElectionTicks must be at least 1, but was " + ticks);
    }
    this.restartElectionTicks = ticks;
    return this;
  }

  /**
   * Sets whether the cluster rejects membership changes that could cause a loss of quorum, as
   * etcd's {@code --strict-reconfig-check} does; the default is true.
   */
  public CompanionClusterBuilder strictReconfiguration(boolean strict) {
    this.strictReconfiguration = strict;
    return this;
  }

  /**
   * Sets after how many Raft log entries the cluster writes a snapshot to the {@link #dataDir},
   * which replaces those entries; the default is 20,000. If the entries are large, the snapshot is
   * written earlier: once the entries add up to 32 MB or to half the size of the previous snapshot,
   * whichever is more. Concurrent writes can share one log entry.
   *
   * <p>This setting also determines how much of the log each member keeps in memory: a quarter of
   * this number of entries, but between 2 and 32 MB. A member that lags further behind receives a
   * snapshot from the leader.
   */
  public CompanionClusterBuilder snapshotEntries(int entries) {
    if (entries < 1) {
      throw new IllegalArgumentException("snapshotEntries must be at least 1, but was " + entries);
    }
    this.snapshotEntries = entries;
    return this;
  }

  /**
   * Stores the cluster's data in a directory, so that the next cluster that starts on this
   * directory has the same keys, key history, leases and members. By default, the data is only in
   * memory and is lost when the cluster is closed.
   *
   * <p>The directory is created if it does not exist. Only one cluster can use the directory at a
   * time. Always set {@link #members} to the number with which the directory was created; member
   * names and ports may change. Members that have been added since then are started too, and are
   * numbered after the original members, in the order of their names. Members that have been
   * removed are not started.
   */
  public CompanionClusterBuilder dataDir(Path directory) {
    this.dataDir = directory.toAbsolutePath();
    return this;
  }

  /**
   * Sets whether each write is flushed to disk before it is acknowledged; the default is true. This
   * setting matters only with a {@link #dataDir}. Without the flush, the data is still there after
   * the JVM has exited, but a machine crash can lose or damage the data.
   */
  public CompanionClusterBuilder fsync(boolean fsync) {
    this.fsync = fsync;
    return this;
  }

  /**
   * Enables automatic compaction by revision count, as etcd's {@code
   * --auto-compaction-mode=revision} does. At startup and then every 5 minutes, the cluster
   * compacts its history and keeps the given number of revisions. Overrides an earlier call of
   * {@link #autoCompactOlderThan}. By default, the cluster compacts only when a client requests it.
   *
   * @param revisions the number of revisions to keep, at least 1
   */
  public CompanionClusterBuilder autoCompactKeeping(long revisions) {
    if (revisions < 1) {
      throw new IllegalArgumentException("revisions must be at least 1, but was " + revisions);
    }
    this.autoCompaction = AutoCompaction.keeping(revisions);
    return this;
  }

  /**
   * Enables automatic compaction by age, as etcd's {@code --auto-compaction-mode=periodic} does.
   * The cluster compacts the history that is older than {@code retention}. It does so once per
   * retention period, and at least once an hour. Overrides an earlier call of {@link
   * #autoCompactKeeping}. By default, the cluster compacts only when a client requests it.
   */
  public CompanionClusterBuilder autoCompactOlderThan(Duration retention) {
    this.autoCompaction = AutoCompaction.olderThan(positive("retention", retention));
    return this;
  }

  /**
   * Sets the listener that is called when the running cluster has a fatal failure, for example
   * because the disk or the heap is full. The listener receives an exception whose message gives
   * the reason. By default, that message is logged as an error.
   *
   * <p>The listener is called at most once, on a dedicated thread. When the listener returns, the
   * cluster closes.
   */
  public CompanionClusterBuilder onFailure(Consumer<? super IllegalStateException> listener) {
    this.failureListener = listener;
    return this;
  }

  /**
   * Serves the console on 127.0.0.1. The console is a web page that shows the clients' calls,
   * together with an HTTP API for injecting faults. By default, there is no console. {@link
   * CompanionCluster#consoleUrl} returns the console's URL.
   *
   * @param port the console's port, or 0 for any free port
   * @param token the secret that a request must present to inject a fault: 1 to 200 ASCII letters,
   *     digits or characters from {@code ._~-}
   */
  public CompanionClusterBuilder console(int port, String token) {
    this.console = new ConsoleSettings(port, token);
    return this;
  }

  /**
   * Starts a load balancer in front of the members, on a free port. By default, there is no load
   * balancer. {@link CompanionCluster#frontEndpoint} returns the load balancer's URL. The members
   * remain reachable at their own URLs, and the member list does not show the load balancer.
   *
   * <p>The load balancer listens on the {@linkplain CompanionMemberOptions#listen host} of member
   * 0, which is the loopback address by default. With {@link #tls}, the certificates of all members
   * must be valid for that host. {@link CompanionFront#REQUESTS} does not support TLS, so {@link
   * #start} rejects that combination.
   */
  public CompanionClusterBuilder front(CompanionFront kind) {
    return front(kind, 0);
  }

  /**
   * Starts a load balancer in front of the members, on the given port. See {@link
   * #front(CompanionFront)} for details.
   *
   * @param port the load balancer's port, or 0 for any free port
   */
  public CompanionClusterBuilder front(CompanionFront kind, int port) {
    this.front = new FrontSettings(Objects.requireNonNull(kind, "kind"), ListenUrl.checkPort(port));
    return this;
  }

  private static Duration positive(String name, Duration value) {
    if (value.isZero() || value.isNegative()) {
      throw new IllegalArgumentException(
          name + " must be positive, but was " + UnitText.duration(value));
    }
    return value;
  }

  /**
   * Starts the cluster, and waits until it has a leader and all members serve clients.
   *
   * @throws IllegalStateException if the cluster is not ready within 30 seconds, if a port is in
   *     use, if the data directory cannot be used, or if the settings contradict each other
   */
  public CompanionCluster start() {
    return start(LocalDisk::open);
  }

  /** Starts the cluster with its data directory on the disk that {@code disks} opens. */
  CompanionCluster start(Function<Path, Disk> disks) {
    if (tls != null && front != null && front.kind() == CompanionFront.REQUESTS) {
      throw new IllegalStateException(
          "CompanionFront.REQUESTS does not support TLS; use CompanionFront.CONNECTIONS, or a"
              + " cluster without TLS");
    }
    return CompanionCluster.start(
        new CompanionSettings(
            members,
            new TreeMap<>(memberOptions),
            timings,
            tls,
            quota.orElse(CompanionSettings.heapQuota(members)),
            limits,
            users,
            tokenTtl,
            authRules,
            watchProgressInterval,
            leaseCheckpointInterval,
            preVote,
            restartElectionTicks,
            strictReconfiguration,
            snapshotEntries,
            dataDir,
            fsync,
            autoCompaction,
            console,
            front,
            failureListener),
        disks);
  }

  /** Returns whether a second cluster from this builder would need the same port or directory. */
  boolean hasFixedPortOrDirectory() {
    return dataDir != null
        || (console != null && console.port() != 0)
        || (front != null && front.port() != 0)
        || memberOptions.values().stream()
            .flatMap(options -> options.listenUrls(tls != null).stream())
            .anyMatch(url -> url.port() != 0);
  }

  /** Returns a description of the main settings, which never includes passwords. */
  @Override
  public String toString() {
    return "CompanionClusterBuilder[members=%s, timings=%s, tls=%s, dataDir=%s]"
        .formatted(members, timings, tls, dataDir);
  }
}
