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
   * Sets the number of members; the default is 1. Three members tolerate the failure of one, five
   * members that of two. An even number tolerates no more failures than the odd number below it.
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

  /** Sets the election timeout and the heartbeat interval; the default is {@link Timings#CI}. */
  public CompanionClusterBuilder timings(Timings timings) {
    this.timings = timings;
    return this;
  }

  /**
   * Serves clients over TLS; the default is plaintext. Members run in one JVM and need no TLS
   * between each other.
   */
  public CompanionClusterBuilder tls(CompanionTls tls) {
    this.tls = tls;
    return this;
  }

  /**
   * Configures one member, numbered from 0, for example {@code member(0, member ->
   * member.listen("127.0.0.1", 2379))}.
   */
  public CompanionClusterBuilder member(int member, Consumer<CompanionMemberOptions> options) {
    options.accept(memberOptions.computeIfAbsent(member, any -> new CompanionMemberOptions()));
    return this;
  }

  /**
   * Sets the maximum size of a member's store in bytes; the default is 2 GiB, as in etcd. A write
   * that would exceed it is refused and raises the {@code NOSPACE} alarm.
   */
  public CompanionClusterBuilder quota(long bytes) {
    if (bytes <= 0) {
      throw new IllegalArgumentException("quota must be positive, but was " + bytes);
    }
    this.quota = OptionalLong.of(bytes);
    return this;
  }

  /**
   * Sets a {@link #quota} that is reached before the members fill the heap: the maximum heap
   * divided by {@code 2 * members + 1}, and at most 2 GiB.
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
          "maxRequestBytes must be 1 to " + RequestLimits.MAX_BYTES + ", but was " + bytes);
    }
    this.limits = new RequestLimits(bytes, limits.txnOps());
    return this;
  }

  /**
   * Sets the maximum number of conditions, and of operations in each branch, of a transaction, as
   * etcd's {@code --max-txn-ops} does; the default is 128.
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
   * Starts the cluster with this user, and with authentication on. By default, there are no users
   * and authentication is off.
   *
   * <p>The user {@code root} may do everything. Any other user gets a role of the same name, which
   * may read and write the keys that begin with one of the prefixes. Without a call for {@code
   * root}, its password is random.
   *
   * <p>A {@link #dataDir} that has ever had a user or a role keeps those that it has.
   *
   * @param prefixes none for {@code root}; the empty prefix stands for all keys
   */
  public CompanionClusterBuilder user(String name, String password, String... prefixes) {
    this.users = users.with(name, password, List.of(prefixes));
    return this;
  }

  /**
   * Sets how long the token of a login lasts after its last use at a member, as etcd's {@code
   * --auth-token-ttl} does; the default is 5 minutes.
   */
  public CompanionClusterBuilder tokenTtl(Duration ttl) {
    this.tokenTtl = positive("tokenTtl", ttl);
    return this;
  }

  /**
   * Sets who may make which request while authentication is on. The default is {@link
   * CompanionAuthRules#ETCD_3_5}. To test a role for a current etcd, choose {@link
   * CompanionAuthRules#ETCD_3_7}. The version that members report does not change, and a data
   * directory does not keep the rules.
   */
  public CompanionClusterBuilder authRules(CompanionAuthRules rules) {
    this.authRules = requireNonNull(rules, "rules");
    return this;
  }

  /**
   * Sets how often a watch without events receives a progress notification, if it has requested
   * them. The default is 10 minutes, as in etcd.
   */
  public CompanionClusterBuilder watchProgressInterval(Duration interval) {
    this.watchProgressInterval = positive("watchProgressInterval", interval);
    return this;
  }

  /**
   * Sets how often the leader replicates the remaining time of leases, so that a new leader does
   * not start again with the full TTL. The default is 5 minutes, as in etcd.
   */
  public CompanionClusterBuilder leaseCheckpointInterval(Duration interval) {
    this.leaseCheckpointInterval = positive("leaseCheckpointInterval", interval);
    return this;
  }

  /**
   * Sets whether a member checks that it could win an election before it starts one; the default is
   * true. This keeps a member that returns from isolation from deposing the leader (Raft thesis,
   * section 9.6).
   */
  public CompanionClusterBuilder preVote(boolean preVote) {
    this.preVote = preVote;
    return this;
  }

  /**
   * Sets how many heartbeat intervals a restarted member waits for its leader before it starts an
   * election. By default, it waits for the whole election timeout.
   *
   * <p>With one interval, as in etcd before 3.4, a member behind a slow link deposes the leader
   * whenever it restarts, unless there is a {@link #preVote}.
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
   * Sets whether membership changes that could cost the quorum are refused, as with etcd's flag
   * {@code --strict-reconfig-check}; the default is true.
   */
  public CompanionClusterBuilder strictReconfiguration(boolean strict) {
    this.strictReconfiguration = strict;
    return this;
  }

  /**
   * Sets the number of log entries after which a snapshot replaces them in the {@link #dataDir};
   * the default is 20,000. If entries are large, that happens earlier: after 32 MB of entries, or
   * after half the size of the last snapshot if that is more. Concurrent writes can share an entry.
   *
   * <p>In memory, members keep a quarter as many entries, but between 2 and 32 MB. A member that is
   * further behind receives a snapshot from the leader.
   */
  public CompanionClusterBuilder snapshotEntries(int entries) {
    if (entries < 1) {
      throw new IllegalArgumentException("snapshotEntries must be at least 1, but was " + entries);
    }
    this.snapshotEntries = entries;
    return this;
  }

  /**
   * Keeps the data in a directory, where the next cluster finds it: keys with their history, leases
   * and members. By default, the data is in memory alone and ends with the cluster.
   *
   * <p>The directory is created if it does not exist. One cluster can use it at a time, and must
   * have the number of {@link #members} with which it was created. Names and ports may change.
   * Members that were added since then start too, numbered after the others in the order of their
   * names, and those that were removed do not.
   */
  public CompanionClusterBuilder dataDir(Path directory) {
    this.dataDir = directory.toAbsolutePath();
    return this;
  }

  /**
   * Sets whether a write is forced to the disk of the {@link #dataDir} before it is acknowledged;
   * the default is true. Without that, the data survives the end of the JVM, but a crash of the
   * machine may lose or damage it.
   */
  public CompanionClusterBuilder fsync(boolean fsync) {
    this.fsync = fsync;
    return this;
  }

  /**
   * Compacts the history at the start and every 5 minutes and keeps this many revisions, as etcd's
   * {@code --auto-compaction-mode=revision} does. Replaces {@link #autoCompactOlderThan}. By
   * default, only clients compact.
   *
   * @param revisions at least 1
   */
  public CompanionClusterBuilder autoCompactKeeping(long revisions) {
    if (revisions < 1) {
      throw new IllegalArgumentException("revisions must be at least 1, but was " + revisions);
    }
    this.autoCompaction = AutoCompaction.keeping(revisions);
    return this;
  }

  /**
   * Compacts the history that is older than {@code retention}, as etcd's {@code
   * --auto-compaction-mode=periodic} does: once in that time, and at least once an hour. Replaces
   * {@link #autoCompactKeeping}. By default, only clients compact.
   */
  public CompanionClusterBuilder autoCompactOlderThan(Duration retention) {
    this.autoCompaction = AutoCompaction.olderThan(positive("retention", retention));
    return this;
  }

  /**
   * Sets the listener that is called when the running cluster cannot go on, for example because the
   * disk or the heap is full. The message of the exception says why. By default, it is logged as an
   * error.
   *
   * <p>The listener is called once, on a thread of its own. When it returns, the cluster closes.
   */
  public CompanionClusterBuilder onFailure(Consumer<? super IllegalStateException> listener) {
    this.failureListener = listener;
    return this;
  }

  /**
   * Serves the console on 127.0.0.1: a page that shows the calls of clients, and faults by HTTP. By
   * default, there is none. {@link CompanionCluster#consoleUrl} returns its address.
   *
   * @param port 0 for any free port
   * @param token what requests for faults must present: 1 to 200 ASCII letters, digits or {@code
   *     ._~-}
   */
  public CompanionClusterBuilder console(int port, String token) {
    this.console = new ConsoleSettings(port, token);
    return this;
  }

  /**
   * Also offers all members at one address, behind a load balancer on a free port. By default,
   * there is none. {@link CompanionCluster#frontEndpoint} returns its address.
   *
   * <p>The front listens on the {@linkplain CompanionMemberOptions#listen host} of member 0, which
   * is the loopback address by default. With {@link #tls}, the certificates of all members must be
   * valid for that host, and {@link #start} refuses {@link CompanionFront#REQUESTS}. The member
   * list does not show the front.
   */
  public CompanionClusterBuilder front(CompanionFront kind) {
    return front(kind, 0);
  }

  /**
   * As {@link #front(CompanionFront)}, on this port.
   *
   * @param port 0 for any free port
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
   * Starts the cluster. Returns when it has a leader and all members serve clients.
   *
   * @throws IllegalStateException if that takes longer than 30 seconds, if a port is in use, if the
   *     data directory cannot be used, or if the settings contradict each other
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

  /** Returns the main settings, but no password. */
  @Override
  public String toString() {
    return "CompanionClusterBuilder[members=%s, timings=%s, tls=%s, dataDir=%s]"
        .formatted(members, timings, tls, dataDir);
  }
}
