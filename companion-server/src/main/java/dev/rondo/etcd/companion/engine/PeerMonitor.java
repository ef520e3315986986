package dev.rondo.etcd.companion.engine;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.rondo.etcd.companion.consensus.Consensus;
import dev.rondo.etcd.companion.membership.Members;
import dev.rondo.etcd.wire.Member;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Pings the other members periodically. The pings tell the leader which members are running, tell
 * this member whether it was removed while it was down, and show to which members it is connected.
 * Safe for use by many threads.
 */
final class PeerMonitor implements AutoCloseable {
  private static final Duration PERIOD = Duration.ofMillis(100);

  /** The number of periods between pings while a leader is known. */
  private static final int PERIODS_WHILE_HEALTHY = 3;

  /**
   * How long a connection must last to be healthy, in election timeouts. With etcd's default
   * timeout, this is etcd's limit of five seconds.
   */
  private static final int HEALTHY_ELECTION_TIMEOUTS = 5;

  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(1);

  private static final ByteString PING =
      PeerRequest.newBuilder().setPing(PingRequest.getDefaultInstance()).build().toByteString();

  private final EngineSettings settings;
  private final Consensus consensus;
  private final Members table;
  private final RemovalDetector removalDetector;
  private final EngineExecutors engineExecutors;
  private final Map<Long, PeerConnection> peerConnections = new ConcurrentHashMap<>();
  private final Future<?> pinging;
  private int periods; // used only by the scheduler's task

  PeerMonitor(
      EngineSettings settings,
      Consensus consensus,
      Members table,
      RemovalDetector removalDetector,
      EngineExecutors engineExecutors) {
    this.settings = settings;
    this.consensus = consensus;
    this.table = table;
    this.removalDetector = removalDetector;
    this.engineExecutors = engineExecutors;
    this.pinging = engineExecutors.every(PERIOD, this::ping);
  }

  /** Returns the members to which this member is connected now, including itself. */
  Set<Long> active() {
    return connectedFor(0);
  }

  /**
   * Returns the members to which this member has been connected for five election timeouts,
   * including itself.
   */
  Set<Long> healthy() {
    return connectedFor(
        settings.electionTimeout().multipliedBy(HEALTHY_ELECTION_TIMEOUTS).toNanos());
  }

  private Set<Long> connectedFor(long nanos) {
    long since = engineExecutors.now() - nanos;
    var connected =
        peerConnections.entrySet().stream()
            .filter(entry -> entry.getValue().isUpSince(since))
            .map(Map.Entry::getKey)
            .collect(Collectors.toCollection(HashSet::new));
    connected.add(settings.memberId());
    return connected;
  }

  /**
   * Returns whether the connection to a member has been up since the given time; always true for
   * this member itself.
   */
  boolean isConnectedSince(long time, long member) {
    var peerConnection = peerConnections.get(member);
    return member == settings.memberId()
        || (peerConnection != null && peerConnection.isUpSince(time));
  }

  /**
   * Returns whether this member has been connected to a majority of the voters since the given
   * time.
   */
  boolean isConnectedToQuorumSince(long time) {
    var voters = table.list().stream().filter(member -> !member.getIsLearner()).toList();
    long connected = voters.stream().filter(voter -> isConnectedSince(time, voter.getID())).count();
    return connected > voters.size() / 2;
  }

  private void ping() {
    boolean isDue = periods++ % PERIODS_WHILE_HEALTHY == 0;
    if (isDue || !consensus.leadership().isKnown()) {
      var others = others();
      peerConnections.keySet().retainAll(others);
      for (long other : others) {
        peerConnections.computeIfAbsent(other, PeerConnection::new).ping();
      }
    }
  }

  private Set<Long> others() {
    var others = new HashSet<>(settings.contacts());
    table.list().stream().map(Member::getID).forEach(others::add);
    others.removeIf(table::isRemoved);
    others.remove(settings.memberId());
    return others;
  }

  private void pingAnswered(ByteString answer) {
    try {
      if (PeerResponse.parseFrom(answer).getPing().getRemoved()) {
        removalDetector.removed(settings.memberId());
      }
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException(
          "internal error: cannot parse a peer's response; this is a bug in the companion", e);
    }
  }

  @Override
  public void close() {
    pinging.cancel(false);
  }

  /** The state of the connection to one other member. */
  private final class PeerConnection {
    private final long member;
    private final AtomicBoolean isPinging = new AtomicBoolean();
    private volatile boolean isUp;
    private volatile long since;
    private volatile long lastResponseNanos;

    PeerConnection(long member) {
      this.member = member;
    }

    /**
     * Returns whether the connection has been up since the given time. A member that has not
     * responded for {@link #RESPONSE_TIMEOUT} counts as down, even if no call has failed.
     */
    boolean isUpSince(long time) {
      return isUp
          && since - time <= 0
          && engineExecutors.now() - lastResponseNanos < RESPONSE_TIMEOUT.toNanos();
    }

    void ping() {
      if (isPinging.compareAndSet(false, true)) {
        var unused = consensus.sendRequest(member, PING).whenComplete(this::answered);
      }
    }

    private void answered(@Nullable ByteString answer, @Nullable Throwable failure) {
      long now = engineExecutors.now();
      boolean wasUp = isUpSince(now);
      lastResponseNanos = now;
      if (answer != null && !wasUp) {
        since = now;
      }
      isUp = answer != null;
      isPinging.set(false);
      if (answer != null) {
        pingAnswered(answer);
      }
    }
  }
}
