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
 * A member of a {@link CompanionCluster}. To clients, its faults look like those of a separate
 * process: a killed member resets connections and refuses new ones; a paused member keeps
 * connections open but does not respond. This class is thread-safe.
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

  /** Returns the name, such as {@code m0}. */
  public String name() {
    return name;
  }

  /** Returns the member ID, as in response headers and the member list. */
  public long id() {
    return id;
  }

  /**
   * Returns the URL at which the member serves clients. It does not change when the member
   * restarts.
   */
  public String endpoint() {
    return urls.clients().get(0);
  }

  /**
   * Returns the {@link #endpoint}, followed by the {@linkplain CompanionMemberOptions#alsoListen
   * further URLs} at which the member serves clients.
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

  /** Returns whether the member is running. A paused member is running. */
  public boolean isRunning() {
    return runningMember != null;
  }

  /**
   * Returns whether the member considers itself the leader and is ready to serve as such. A member
   * that was isolated may not have noticed its successor yet.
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
   * Kills the member immediately, as a power failure would: its connections are reset, and it does
   * not transfer leadership. It keeps its data for {@link #restart}.
   *
   * @throws IllegalStateException if the member is down already
   */
  public synchronized void kill() {
    running().engine().expectKill();
    note(ClusterEventType.KILLED, "killed");
    end(server::kill);
  }

  /**
   * Stops the member gracefully: a leader first transfers its leadership, then clients are asked to
   * reconnect elsewhere, and calls in flight have one second to complete.
   *
   * @throws IllegalStateException if the member is down already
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
   * Starts the member again with its data. Kills it first if it is running. Returns when the member
   * serves clients, which may be before it knows a leader.
   */
  public synchronized void restart() {
    if (runningMember != null) {
      kill();
    }
    start();
  }

  /**
   * Pauses the member: connections stay open and new ones are accepted, but neither clients nor
   * other members receive responses.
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
   * Disconnects the member from all other members, in both directions. Clients can still reach it.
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
   * Makes the member answer its clients late, as if it were far away from them, until {@link
   * #heal}. The member works as fast as before, but all that it sends to clients arrives {@code
   * delay} later and in the same order: responses, messages and ends of streams, handshakes,
   * answers to pings, and HTTP. The traffic between members is not affected.
   *
   * <p>Another call replaces the delay, also for the responses that are held at that moment. A
   * paused member holds its responses until it resumes. {@link #kill} loses them, and so does
   * {@link #stop} after its second of grace. The member is still slow after a {@link #restart}.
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
   * Ends the member's isolation, its slowness, and all faults of single links from or to it. A slow
   * member sends the responses that it holds immediately.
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
