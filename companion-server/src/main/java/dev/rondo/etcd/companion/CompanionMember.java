package dev.rondo.etcd.companion;

import dev.rondo.etcd.companion.activity.ClusterEventType;
import dev.rondo.etcd.companion.consensus.Configuration;
import dev.rondo.etcd.companion.console.MemberSnapshot;
import dev.rondo.etcd.companion.engine.Engine;
import dev.rondo.etcd.companion.recording.RecordingInterceptor;
import dev.rondo.etcd.companion.rpc.MemberServer;
import dev.rondo.etcd.companion.text.UnitText;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A member of a {@link CompanionCluster}, with methods that inject faults into that member.
 *
 * <pre>{@code
 * CompanionMember leader = cluster.leader();
 * leader.pause();
 * cluster.awaitLeader(); // the other members elect a new leader
 * leader.resume();
 * }</pre>
 *
 * <p>Although the member runs in this JVM, its faults look to clients like the faults of a separate
 * etcd process. A killed member resets its connections and refuses new connections. A paused member
 * keeps its connections open but does not respond.
 *
 * <p>This class is thread-safe.
 */
public final class CompanionMember {
  private static final Duration GRACE = Duration.ofSeconds(1);
  private static final Duration MAX_SLOWNESS = Duration.ofHours(1);

  private final CompanionCluster cluster;
  private final MemberFactory memberFactory;
  private final long id;
  private final String name;
  private final String peerUrl;
  private final MemberUrls urls;
  private final Configuration initial;
  private final MemberServer server;
  private volatile @Nullable RunningMember runningMember; // null while down; set under the lock
  private volatile boolean paused; // set under the lock
  private volatile boolean isolated; // set under the lock
  private boolean closed; // guarded by this
  private long starts; // guarded by this

  CompanionMember(
      CompanionCluster cluster,
      MemberFactory memberFactory,
      long id,
      String name,
      String peerUrl,
      MemberUrls urls,
      Configuration initial,
      MemberServer server) {
    this.cluster = cluster;
    this.memberFactory = memberFactory;
    this.id = id;
    this.name = name;
    this.peerUrl = peerUrl;
    this.urls = urls;
    this.initial = initial;
    this.server = server;
  }

  /** Returns the member's name, such as {@code m0}. */
  public String name() {
    return name;
  }

  /** Returns the member ID, which appears in response headers and in the member list. */
  public long id() {
    return id;
  }

  /**
   * Returns the URL at which the member serves clients. The URL does not change when the member
   * restarts.
   */
  public String endpoint() {
    return urls.clients().get(0);
  }

  /**
   * Returns all URLs at which the member serves clients: first the {@link #endpoint}, and then any
   * {@linkplain CompanionMemberOptions#alsoListen additional URLs}.
   */
  public List<String> endpoints() {
    return urls.clients();
  }

  /** Returns the URLs that {@linkplain CompanionMemberOptions#listenForMetrics serve metrics}. */
  public List<String> metricsUrls() {
    return urls.metrics();
  }

  /** Returns the peer URL that the member list shows. */
  public String peerUrl() {
    return peerUrl;
  }

  /** Returns the address of the {@link #endpoint}. */
  InetSocketAddress address() {
    return server.address();
  }

  List<String> advertised() {
    return urls.advertised();
  }

  /** Returns the members of the cluster when this one joined, including itself. */
  Configuration initial() {
    return initial;
  }

  /** Returns whether the member is running. A paused member counts as running. */
  public boolean isRunning() {
    return runningMember != null;
  }

  /**
   * Returns whether the member considers itself the leader and is ready to serve as the leader. An
   * isolated member may still return true for a while after the other members have elected a new
   * leader.
   */
  public boolean isLeader() {
    var now = runningMember;
    return now != null && now.engine().leadership().leads();
  }

  /** Returns whether the member considers itself a learner. */
  public boolean isLearner() {
    var now = runningMember;
    return now != null && now.engine().isLearner();
  }

  /** Returns whether the member is running, not paused and not isolated. */
  boolean shouldTakePart() {
    return runningMember != null && !paused && !isolated;
  }

  /**
   * Returns whether the member follows {@code leader} and has published its name and client URLs.
   */
  boolean follows(long leader) {
    var now = runningMember;
    return now != null && isListed(now) && now.engine().follows(leader);
  }

  /** Returns whether the member list, as this member knows it, has its name and client URLs. */
  private boolean isListed(RunningMember now) {
    return now.engine()
        .self()
        .filter(
            self -> self.getName().equals(name) && self.getClientURLsList().equals(advertised()))
        .isPresent();
  }

  long term() {
    var now = runningMember;
    return now == null ? 0 : now.engine().leadership().term();
  }

  /** Describes the member's state for an error message. */
  String describeState() {
    var now = runningMember;
    return now == null
        ? name + " is down"
        : name
            + (isListed(now) ? ": " : " (not yet published in the member list): ")
            + now.engine();
  }

  /** Takes no lock of the member, which a fault holds while it waits for the event loops. */
  MemberSnapshot snapshot(boolean isLeader) {
    var now = runningMember;
    return new MemberSnapshot(
        name,
        endpoint(),
        now != null,
        isLeader,
        paused,
        isolated,
        cluster.faults().delayOf(id),
        server.connections(),
        now == null ? 0 : now.watches().watcherCount(),
        now == null ? 0 : now.engine().leaseCount(),
        server.streams(),
        server.delay());
  }

  synchronized void start() {
    if (closed) {
      throw new IllegalStateException(name + " cannot start: its cluster is closed");
    }
    starts++;
    note(ClusterEventType.STARTED, starts == 1 ? "starts" : "restarts");
    var born = memberFactory.start(this, starts);
    runningMember = born;
    born.engine().onRemoved(this::removed);
    born.engine()
        .store()
        .onLoad(() -> cluster.eventLog().note(name, "installed a snapshot from the leader"));
    born.engine()
        .onLeadership(() -> cluster.eventLog().noteLeadership(name, born.engine()::leadership));
    server.start(born.engine(), born.watches(), new RecordingInterceptor(cluster.recorder(), name));
  }

  /**
   * Kills the member immediately, like a crash: its connections are reset, and a leader does not
   * transfer its leadership first. The member keeps its data for a later {@link #restart}.
   *
   * @throws IllegalStateException if the member is already down
   */
  public synchronized void kill() {
    running().engine().expectKill();
    note(ClusterEventType.KILLED, "killed");
    end(server::kill);
  }

  /**
   * Stops the member gracefully. A leader first transfers its leadership. The member then asks its
   * clients to reconnect elsewhere, and gives calls in flight one second to complete.
   *
   * @throws IllegalStateException if the member is already down
   */
  public synchronized void stop() {
    running();
    if (isLeader()) {
      cluster.handOver(this);
    }
    note(ClusterEventType.STOPPED, "stopped");
    end(() -> server.stop(GRACE));
  }

  private void end(Runnable ending) {
    try {
      ending.run();
    } finally {
      running().engine().close();
      runningMember = null;
    }
    if (paused) {
      paused = false;
      cluster.faults().resume(id);
    }
  }

  /**
   * Starts the member again with its data. If the member is still running, it is killed first.
   * Returns when the member serves clients, which may be before the member knows the leader.
   */
  public synchronized void restart() {
    if (runningMember != null) {
      kill();
    }
    start();
  }

  /**
   * Freezes the member until you call {@link #resume}. Its connections stay open and it still
   * accepts new connections, but it responds neither to clients nor to other members.
   *
   * @throws IllegalStateException if the member is down
   */
  public synchronized void pause() {
    running();
    if (!paused) {
      note(ClusterEventType.PAUSED, "paused");
      paused = true;
      cluster.faults().pause(id);
      server.pause();
    }
  }

  /**
   * Resumes a paused member, which then responds to the requests that it received while it was
   * paused. Does nothing if the member is not paused.
   */
  public synchronized void resume() {
    if (paused) {
      note(ClusterEventType.RESUMED, "resumed");
      paused = false;
      cluster.faults().resume(id);
      server.resume();
    }
  }

  /**
   * Partitions the member from all other members, in both directions, until you call {@link #heal}.
   * Clients can still reach the member.
   *
   * @throws IllegalStateException if the member is down
   */
  public synchronized void isolate() {
    running();
    note(ClusterEventType.ISOLATED, "isolated");
    isolated = true;
    cluster.faults().isolate(id);
  }

  /** Delays what the member exchanges with the other members, until {@link #heal}. */
  synchronized void delay(Duration delay) {
    note(ClusterEventType.DELAYED, "has its peer traffic delayed by " + UnitText.duration(delay));
    cluster.faults().delay(id, delay);
  }

  /**
   * Delays the member's responses to clients until you call {@link #heal}, as if the member were
   * far away from its clients. The member processes requests as fast as before, but everything that
   * it sends to clients arrives {@code delay} later, in the original order. That includes
   * responses, stream messages, stream closures, handshakes, ping acknowledgements and HTTP
   * responses. Traffic between members is not affected.
   *
   * <p>Calling this method again replaces the delay, even for responses that the member is already
   * holding back. A paused member holds back its responses until it is resumed. {@link #kill}
   * discards the responses that are held back, and {@link #stop} discards any that are still held
   * back after its grace period of one second. The delay remains in effect after a {@link
   * #restart}.
   *
   * @param delay positive, and at most one hour
   * @throws IllegalStateException if the member is down
   */
  public synchronized void slowDown(Duration delay) {
    Objects.requireNonNull(delay, "delay");
    if (delay.isNegative() || delay.isZero() || delay.compareTo(MAX_SLOWNESS) > 0) {
      throw new IllegalArgumentException(
          "delay must be positive and at most %s, but was %s"
              .formatted(UnitText.duration(MAX_SLOWNESS), UnitText.duration(delay)));
    }
    running();
    note(ClusterEventType.SLOWED, "delays its responses to clients by " + UnitText.duration(delay));
    delayResponses(delay);
  }

  /** The recorder is first, so that a client that has its response finds the call recorded. */
  private void delayResponses(Duration delay) {
    cluster.recorder().delay(name, delay);
    server.delay(delay);
  }

  /**
   * Ends the effects of {@link #isolate} and {@link #slowDown}, and the faults on all {@linkplain
   * CompanionLink links} from or to this member. Responses that {@code slowDown} has held back are
   * sent immediately. This method does not resume a paused member or restart a member that is down.
   */
  public synchronized void heal() {
    note(ClusterEventType.HEALED, "healed");
    isolated = false;
    cluster.faults().heal(id);
    if (!server.delay().isZero()) {
      delayResponses(Duration.ZERO);
    }
  }

  /** Returns the engine; empty while the member is down. */
  Optional<Engine> engine() {
    return Optional.ofNullable(runningMember).map(RunningMember::engine);
  }

  RunningMember running() {
    var now = runningMember;
    if (now == null) {
      throw new IllegalStateException(name + " is down: restart() it first");
    }
    return now;
  }

  /** Called when the member was removed from the cluster: it stops as if it were killed. */
  private synchronized void removed() {
    if (runningMember != null) {
      note(ClusterEventType.STOPPED, "was removed from the cluster");
      end(server::kill);
    }
  }

  private void note(ClusterEventType type, String what) {
    cluster.eventLog().note(name, type, what);
  }

  /** Takes no lock, which a thread may hold for good after a failure. */
  void cutOffClients() {
    server.cutOff();
  }

  synchronized void close() {
    closed = true;
    if (runningMember != null) {
      end(server::kill);
    }
    server.close();
  }

  @Override
  public String toString() {
    return name + " at " + endpoint();
  }
}
