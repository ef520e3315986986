package dev.rondo.etcd.simulation.member;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.rondo.etcd.companion.lease.Lessor;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.loop.Lane;
import dev.rondo.etcd.wire.CompactionRequest;
import dev.rondo.etcd.wire.DeleteRangeRequest;
import dev.rondo.etcd.wire.LeaseRevokeRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a client can notice of Raft, with etcd's default times. There is one log. A proposal is
 * lost, late, or committed by a later leader, and members learn of all that with a delay.
 *
 * <p>The model decides with knowledge of the whole cluster, so it cannot have two leaders that
 * commit. A deposed leader only goes on believing that it leads.
 */
public final class ConsensusModel {
  private static final Duration HEARTBEAT = Duration.ofMillis(100);
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

  /** A cluster that has lived for a while. A client notices a restore by the lower term. */
  private static final long FIRST_TERM = 100;

  private static final long FIRST_INDEX = 100_000;
  private static final long RESTORED_INDEX = 8;
  private static final long RESTORED_TERM = 2;
  private static final int FIRST_FOREIGN_MEMBER = 51;

  /** The place in the log at which a backup was taken. */
  public record Backup(int entries) {}

  /** A proposal that the leader has accepted, and when its followers can have confirmed it. */
  private record Accepted(LogProposal proposal, long confirmedAt) {}

  private final EventLoop loop;
  private final ClusterSetup setup;
  private final Lane lane;
  private final StoreHistory history;
  private final List<SimulatedMember> members = new ArrayList<>();
  private final List<LogProposal> log = new ArrayList<>(); // committed
  private final List<Accepted> uncommitted = new ArrayList<>();
  private final Map<Long, Long> renewedAt = new HashMap<>(); // by lease
  private final Set<Long> corrupt = new LinkedHashSet<>(); // the member IDs in the alarms
  private Runnable onElection = () -> {};
  private ClusterOrigin origin;
  private boolean wasMemberReplaced;
  private boolean isTransferring;
  private StoreCopy committed;
  private @Nullable SimulatedMember leader;
  private long term = FIRST_TERM;
  private long firstIndex = FIRST_INDEX;

  /** Starts the members, one of which leads. */
  public ConsensusModel(EventLoop loop, ClusterSetup setup) {
    this(loop, setup, ClusterOrigin.of(setup), 1);
  }

  /** Starts a second cluster, whose cluster ID, member IDs and addresses differ from the first. */
  public static ConsensusModel foreign(EventLoop loop, ClusterSetup setup) {
    return new ConsensusModel(loop, setup, ClusterOrigin.foreign(setup), FIRST_FOREIGN_MEMBER);
  }

  private ConsensusModel(EventLoop loop, ClusterSetup setup, ClusterOrigin origin, int firstId) {
    this.setup = setup;
    this.origin = origin;
    this.loop = loop;
    this.lane = new Lane(loop, "consensus", () -> false);
    this.history = new StoreHistory(loop);
    this.committed = new StoreCopy(loop, setup, origin, 0);
    committed.store.onCommit(history::committed);
    for (int id = firstId; id < firstId + setup.members(); id++) {
      members.add(new SimulatedMember(loop, this, id, setup));
    }
    elect(loop.oneOf(members));
    heartbeat();
  }

  public List<SimulatedMember> members() {
    return List.copyOf(members);
  }

  /** Returns the member that was elected last, unless it has stepped down or was killed. */
  public Optional<SimulatedMember> leader() {
    return Optional.ofNullable(leader);
  }

  public StoreHistory history() {
    return history;
  }

  /** Returns the ids of the leases that are granted and not revoked. */
  public List<Long> leaseIds() {
    return committed.leases.ids();
  }

  public boolean hasLease(long id) {
    return committed.leases.exists(id);
  }

  /** Returns the times to live with which these leases were granted. */
  public List<Duration> leaseTtls() {
    return leaseIds().stream()
        .map(id -> Duration.ofSeconds(committed.leases.times(id).orElseThrow().grantedSeconds()))
        .toList();
  }

  /** Returns when a leader last renewed a lease, in nanoseconds since the start. */
  public Optional<Long> lastRenewal(long lease) {
    return Optional.ofNullable(renewedAt.get(lease));
  }

  /** Renews a lease, and returns its time to live in seconds. */
  long renew(long lease) {
    long ttl = committed.leases.renew(lease);
    renewedAt.put(lease, loop.now());
    return ttl;
  }

  /** Runs {@code listener} after each election, in place of an earlier listener. */
  public void onElection(Runnable listener) {
    onElection = listener;
  }

  /** Returns the leases, whose clock is that of the leader. */
  Lessor leases() {
    return committed.leases;
  }

  ClusterOrigin origin() {
    return origin;
  }

  long term() {
    return term;
  }

  /** Returns the Raft index of a place in the log. A restore starts the indexes again. */
  long raftIndex(int entries) {
    return firstIndex + entries;
  }

  List<LogProposal> log() {
    return log;
  }

  /** Returns whether {@code member} can reach a leader that has a quorum. */
  public boolean isInQuorum(SimulatedMember member) {
    return member.isReachable() && canCommit();
  }

  private boolean canCommit() {
    return leader != null && leader.isReachable() && hasMajority();
  }

  private boolean hasMajority() {
    int reachable = 0;
    for (SimulatedMember member : members) {
      reachable += member.isReachable() ? 1 : 0;
    }
    return reachable > members.size() / 2;
  }

  private void heartbeat() {
    lane.after(HEARTBEAT, this::heartbeat);
    for (SimulatedMember member : members) {
      if (isInQuorum(member)) {
        member.heardFrom(Objects.requireNonNull(leader), term);
      } else if (member.missedHeartbeat()) {
        timedOut(member);
      }
    }
    if (canCommit()) {
      committed.leases.expired(Integer.MAX_VALUE).forEach(this::revoke);
      commit();
    }
  }

  /**
   * Lets the members hear from the leader now, instead of at the next regular heartbeat. A new
   * leader announces itself like that, and a throttled member reads its queued heartbeats.
   */
  public void deliverHeartbeats() {
    members.stream()
        .filter(this::isInQuorum)
        .forEach(member -> member.heardFrom(Objects.requireNonNull(leader), term));
    commit();
  }

  /** As with pre-vote, a member that cannot win does not raise the term. */
  private void timedOut(SimulatedMember member) {
    if (member.isReachable() && hasMajority()) {
      elect(member);
    } else {
      resigned(member);
    }
  }

  void resigned(SimulatedMember member) {
    if (member.equals(leader)) {
      leader = null;
    }
  }

  /** Has the leader drop all proposals until the next election, without telling their senders. */
  void beginTransfer() {
    loop.note(leader, "transfers its leadership");
    isTransferring = true;
  }

  /** Makes {@code member} the leader. It has a part of what the last one has accepted. */
  public void elect(SimulatedMember member) {
    uncommitted.subList(loop.random().nextInt(uncommitted.size() + 1), uncommitted.size()).clear();
    leader = member;
    isTransferring = false;
    term++;
    loop.note(member, "leads in term", term);
    committed.leases.becomeLeader(ELECTION_TIMEOUT);
    member.heardFrom(member, term);
    onElection.run();
  }

  /** Takes a proposal at a member, and returns false if that member does not accept it. */
  boolean accept(SimulatedMember member, LogProposal proposal) {
    if (!member.equals(leader) || isTransferring) {
      return false;
    }
    uncommitted.add(new Accepted(proposal, loop.now() + setup.peerRoundTrip().toNanos()));
    lane.after(setup.peerRoundTrip().plus(loop.millis(0.5, 5)), this::commit);
    return true;
  }

  private void commit() {
    int before = log.size();
    while (canCommit()
        && !uncommitted.isEmpty()
        && uncommitted.get(0).confirmedAt() <= loop.now()) {
      log.add(uncommitted.remove(0).proposal());
    }
    if (log.size() > before) {
      committed.apply(log, log.size());
      members.stream().filter(SimulatedMember::isReachable).forEach(this::replicateTo);
    }
  }

  /** Entries carry their term, so no member applies one of a term that it has not heard of. */
  private void replicateTo(SimulatedMember member) {
    if (member.term() == term) {
      member.catchUp();
    } else {
      member.heardFrom(Objects.requireNonNull(leader), term);
    }
  }

  /** Raises the {@code CORRUPT} alarm for this member ID, or for the whole cluster if it is 0. */
  public void raiseCorruptAlarm(long memberId) {
    loop.note("store: CORRUPT alarm for", memberId);
    corrupt.add(memberId);
  }

  public void disarmAlarms() {
    loop.note("store: alarms are disarmed");
    corrupt.clear();
  }

  /** Returns the alarms as etcd prints them in a member's status. */
  List<String> alarms() {
    return corrupt.stream()
        .map(id -> (id == 0 ? "" : "memberID:" + id + " ") + "alarm:CORRUPT ")
        .toList();
  }

  /** Has the leader compact the store, as etcd does by itself. */
  public void compact(long revision) {
    loop.note("store: compaction at", revision);
    propose(CompactionRequest.newBuilder().setRevision(revision).build());
  }

  /** Deletes a key, as a person with {@code etcdctl} does. */
  public void delete(String key) {
    loop.note("store: somebody deletes", key);
    propose(DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
  }

  /** Revokes a lease, as its expiry or a person does. */
  public void revoke(long lease) {
    loop.note("store: lease", Long.toHexString(lease), "ends");
    propose(LeaseRevokeRequest.newBuilder().setID(lease).build());
  }

  private void propose(MessageLite request) {
    uncommitted.add(new Accepted(LogProposal.unanswered(request), loop.now()));
  }

  /**
   * Says that the members are no longer the first ones, from which etcd derives the cluster's id.
   */
  public void memberWasReplaced() {
    wasMemberReplaced = true;
  }

  public Backup backup() {
    return new Backup(log.size());
  }

  /**
   * Kills all members, and gives them the store of a backup, with which they start once they are
   * healed. The cluster keeps its id, unless a member {@linkplain #memberWasReplaced was replaced}.
   */
  public void restore(Backup backup) {
    origin = origin.restored(backup.entries(), wasMemberReplaced);
    rewind(backup);
    term = RESTORED_TERM - 1;
    firstIndex = RESTORED_INDEX - backup.entries();
  }

  /**
   * As {@link #restore}, but the terms and Raft indexes go on, so that no client can tell by them.
   */
  public void rewind(Backup backup) {
    members.forEach(SimulatedMember::kill);
    log.subList(backup.entries(), log.size()).clear();
    uncommitted.clear();
    committed = new StoreCopy(loop, setup, origin, 0);
    committed.apply(log, log.size());
    loop.note("store: restored at revision", committed.store.revision());
    committed.leases.becomeLeader(ELECTION_TIMEOUT);
    history.restored(committed.store.revision());
    committed.store.onCommit(history::committed);
    members.forEach(SimulatedMember::loseData);
  }
}
