package dev.rondo.etcd.simulation.member;

import com.google.protobuf.MessageLite;
import dev.rondo.etcd.companion.error.EtcdError;
import dev.rondo.etcd.companion.lease.Lessor;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.loop.Lane;
import dev.rondo.etcd.wire.MemberListResponse;
import dev.rondo.etcd.wire.StatusResponse;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One member: its faults, what it knows of the leader, and the requests that wait for that. */
public final class SimulatedMember {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(7);
  private static final int ELECTION_HEARTBEATS = 10;

  /** After this many heartbeats without a leader, etcd ends the streams that require one. */
  private static final int LEADERLESS_HEARTBEATS = 30;

  private enum Life {
    RUNNING,
    FROZEN,
    DEAD
  }

  /** A linearizable read. It waits for the index of the leader, and then until that is applied. */
  private static final class PendingRead {
    final CallReply reply;
    final Runnable read;
    final boolean outlastsLeader;
    final long earliestIndex; // the time at which it may have one
    int index = Integer.MAX_VALUE;

    PendingRead(CallReply reply, Runnable read, boolean outlastsLeader, long earliestIndex) {
      this.earliestIndex = earliestIndex;
      this.reply = reply;
      this.read = read;
      this.outlastsLeader = outlastsLeader;
    }
  }

  private final EventLoop loop;
  private final ConsensusModel consensus;
  private final int id;
  private final ClusterSetup setup;
  private final List<PendingRead> reads = new ArrayList<>();
  private final List<Runnable> awaitingDisk = new ArrayList<>();
  private final MemberLoad load;
  private final Set<Runnable> onKill = new LinkedHashSet<>();

  private final Set<Runnable> onStop = new LinkedHashSet<>();

  private Life life = Life.RUNNING;
  private boolean isStopping;
  private boolean isIsolated;
  private boolean isDefragmenting;
  private boolean isStoreBlocked;
  private boolean isListed = true;
  private Duration lag = Duration.ZERO;
  private Duration diskDelay = Duration.ZERO;
  private Duration clientDelay = Duration.ZERO;
  private Duration peerDelay = Duration.ZERO;
  private Consumer<CallReply> readTimeout = this::timeOut;
  private int throttles; // that have begun or ended; an earlier one has no effect
  private int starts;
  private Lane lane;
  private StoreCopy copy;
  private MemberServices services;
  private @Nullable SimulatedMember leader;
  private long term = 1;
  private int missedHeartbeats;
  private int patience = ELECTION_HEARTBEATS; // in heartbeats
  private OptionalInt fixedPatience = OptionalInt.empty();

  @SuppressWarnings("NullAway.Init") // by loseData
  SimulatedMember(EventLoop loop, ConsensusModel consensus, int id, ClusterSetup setup) {
    this.loop = loop;
    this.consensus = consensus;
    this.id = id;
    this.setup = setup;
    this.load = new MemberLoad(loop);
    loseData();
  }

  /** Returns the id that the headers of its responses have. */
  public long id() {
    return id;
  }

  /** Returns the URL that clients use. No socket listens there. */
  public String endpoint() {
    return "http://127.0.0." + id + ":2379";
  }

  /** Ends the process. Its connections break, and it keeps what it has stored. */
  public void kill() {
    if (life != Life.DEAD) {
      loop.note(this, "is killed");
      life = Life.DEAD;
      isStopping = false;
      leader = null;
      consensus.resigned(this);
      reads.clear();
      awaitingDisk.clear();
      lane.shutdownNow();
      List.copyOf(onKill).forEach(Runnable::run);
      loop.wake();
    }
  }

  /**
   * Begins a {@link GracefulStop}, at whose end this member is dead.
   *
   * @param otherClients how long clients outside the simulation keep their connections open
   */
  public void stop(Duration otherClients) {
    loop.note(this, "shuts down");
    isStopping = true;
    new GracefulStop(loop, consensus, this).start(otherClients);
  }

  /** Returns whether this member accepts new connections. */
  public boolean isListening() {
    return !isDead() && !isStopping;
  }

  /** Kills this member, and takes it off the member list. The quorum stays what it was. */
  public void remove() {
    kill();
    isListed = false;
  }

  /** Stops the process. Its connections stay open, and requests wait in them. */
  public void freeze() {
    if (life == Life.RUNNING) {
      loop.note(this, "is frozen");
      life = Life.FROZEN;
    }
  }

  /** Drops all messages between this member and the others. Clients still reach it. */
  public void isolate() {
    loop.note(this, "is isolated");
    isIsolated = true;
  }

  /** Has this member apply what is committed this much later. */
  public void lag(Duration time) {
    loop.note(this, "lags by", time);
    lag = time;
  }

  /**
   * Has what is committed, and the status, wait this long for the disk. Health checks do not wait.
   */
  public void slowDisk(Duration time) {
    loop.note(this, "waits for its disk for", time);
    diskDelay = time;
  }

  /**
   * As {@link #slowDisk}, but health checks get {@code NOT_SERVING}, as etcd can be told to say.
   */
  public void defragment(Duration time) {
    slowDisk(time);
    isDefragmenting = true;
  }

  /**
   * Blocks the store until this member is healed, as a defragmentation does by default. Reads,
   * writes and the status wait, while health checks get {@code SERVING}.
   */
  public void blockStore() {
    slowDisk(Duration.ofDays(1));
    isStoreBlocked = true;
  }

  /** Runs {@code read} as soon as the store is not blocked. */
  void whenStoreIsFree(Runnable read) {
    if (isStoreBlocked) {
      afterDisk(read);
    } else {
      read.run();
    }
  }

  boolean isDefragmenting() {
    return isDefragmenting;
  }

  /** Has this member answer its clients this much later. */
  public void delayClients(Duration time) {
    loop.note(this, "answers clients late by", time);
    clientDelay = time;
  }

  public Duration clientDelay() {
    return clientDelay;
  }

  /** Has this member wait this much longer for the leader's confirmation of a read. */
  public void delayPeers(Duration time) {
    loop.note(this, "hears its peers late by", time);
    peerDelay = time;
  }

  /** Ends linearizable reads that have waited this long, as etcd or a proxy before it may. */
  public void failReadsAfter(Duration time, Status failure) {
    loop.note(this, "fails reads after", time);
    readTimeout = reply -> lane.after(time, () -> reply.end(failure));
  }

  /** Lets the process run for only {@code running} of every {@code period}. It stops first. */
  public void throttle(Duration running, Duration period) {
    throttle(new Lane(loop, this + " throttle", () -> false), ++throttles, running, period);
  }

  private void throttle(Lane clock, int number, Duration running, Duration period) {
    if (number != throttles) {
      return;
    }
    freeze();
    clock.after(
        period.minus(running),
        () -> {
          if (number == throttles && isFrozen()) {
            life = Life.RUNNING;
            loop.wake();
            consensus.deliverHeartbeats();
          }
        });
    clock.after(period, () -> throttle(clock, number, running, period));
  }

  /** Has this member give up its leader after this many missed heartbeats, not a random number. */
  public void fixElectionTimeout(int heartbeats) {
    fixedPatience = OptionalInt.of(heartbeats);
  }

  /** Returns the reads and probes that clients have sent here. */
  public MemberLoad load() {
    return load;
  }

  /** Ends all faults of this member. */
  public void heal() {
    loop.note(this, "is healed");
    boolean restarts = isDead();
    if (restarts) {
      start();
    }
    life = Life.RUNNING;
    isIsolated = false;
    isDefragmenting = false;
    isStoreBlocked = false;
    diskDelay = Duration.ZERO;
    awaitingDisk.forEach(task -> whenRunning(() -> finishDiskWait(task)));
    lag = Duration.ZERO;
    clientDelay = Duration.ZERO;
    peerDelay = Duration.ZERO;
    readTimeout = this::timeOut;
    throttles++;
    if (restarts) { // etcd joins its cluster before it serves clients
      consensus
          .leader()
          .filter(current -> !equals(current) && consensus.isInQuorum(current))
          .ifPresent(current -> heardFrom(current, consensus.term()));
    }
    loop.wake();
  }

  void loseData() {
    copy = new StoreCopy(loop, setup, consensus.origin(), id);
    copy.apply(consensus.log(), consensus.log().size());
    term = 1;
    copy.headers.term(term);
    if (life != Life.DEAD) {
      start();
    }
  }

  /** Returns how often the process was started. */
  public int starts() {
    return starts;
  }

  private void start() {
    starts++;
    lane = new Lane(loop, toString(), this::isFrozen);
    services = new MemberServices(this, copy, lane, setup.maxWatchBytes());
    copy.tokens.forget();
    missedHeartbeats = 0;
  }

  public boolean isDead() {
    return life == Life.DEAD;
  }

  public boolean isFrozen() {
    return life == Life.FROZEN;
  }

  /** Returns whether this member runs, and is not isolated from its peers. */
  public boolean isReachable() {
    return life == Life.RUNNING && !isIsolated;
  }

  /** Returns the first key of each watch that clients have at this member. */
  public List<String> watchedKeys() {
    return isDead() ? List.of() : services.watchedKeys();
  }

  /** Returns how many renewals of leases clients have sent here since the last start. */
  public int renewals() {
    return services.renewals();
  }

  /** Returns the actions that run when this member is killed, for connections to add theirs. */
  public Set<Runnable> onKill() {
    return onKill;
  }

  /** Returns the actions that send GOAWAY at a graceful stop, one for each open connection. */
  public Set<Runnable> onStop() {
    return onStop;
  }

  /** Runs {@code task} as soon as this member is not frozen, unless it is dead by then. */
  public void whenRunning(Runnable task) {
    lane.after(Duration.ZERO, task);
  }

  /** Begins a call. */
  public CallReceiver open(MethodDescriptor<?, ?> method, CallHeaders headers, CallReply reply) {
    if (headers.requiresLeader() && leader == null) {
      reply.end(EtcdError.NO_LEADER.status());
      return request -> {};
    }
    return services.open(method, headers, reply);
  }

  void afterDisk(Runnable task) {
    if (diskDelay.isZero()) {
      task.run();
    } else {
      awaitingDisk.add(task);
      lane.after(diskDelay, () -> finishDiskWait(task));
    }
  }

  private void finishDiskWait(Runnable task) {
    if (awaitingDisk.remove(task)) {
      task.run();
    }
  }

  StatusResponse status() {
    return StatusResponse.newBuilder()
        .setHeader(copy.headers.now())
        .setVersion(setup.version())
        .setLeader(leader == null ? 0 : leader.id)
        .setRaftTerm(term)
        .setRaftIndex(consensus.raftIndex(copy.applied()))
        .addAllErrors(consensus.alarms())
        .build();
  }

  MemberListResponse memberList() {
    var list = MemberListResponse.newBuilder().setHeader(copy.headers.now());
    for (SimulatedMember member : consensus.members()) {
      if (member.isListed) {
        list.addMembersBuilder()
            .setID(member.id)
            .setName(member.toString())
            .addClientURLs(member.endpoint());
      }
    }
    return list.build();
  }

  long term() {
    return term;
  }

  Lessor leadersLeases() {
    return consensus.leases();
  }

  long renewAtLeader(long lease) {
    return consensus.renew(lease);
  }

  void heardFrom(SimulatedMember elected, long electedTerm) {
    if (electedTerm != term) {
      reads.stream()
          .filter(read -> !read.outlastsLeader)
          .forEach(read -> read.reply.end(EtcdError.LEADER_CHANGED.status()));
    }
    leader = elected;
    term = electedTerm;
    copy.headers.term(term);
    missedHeartbeats = 0;
    patience =
        fixedPatience.orElse(ELECTION_HEARTBEATS + loop.random().nextInt(ELECTION_HEARTBEATS));
    catchUp();
    askLeader();
  }

  /** Returns whether this member has given up its leader. One that does not run notices nothing. */
  boolean missedHeartbeat() {
    if (life != Life.RUNNING || ++missedHeartbeats < patience) {
      return false;
    }
    leader = null;
    if (missedHeartbeats >= patience + LEADERLESS_HEARTBEATS) {
      services.endStreamsThatRequireLeader();
    }
    return true;
  }

  void catchUp() {
    int end = consensus.log().size();
    if (end > copy.applied()) {
      lane.after(
          lag.plus(diskDelay).plus(toLeader()).plus(loop.millis(0.1, 3)),
          () -> {
            copy.apply(consensus.log(), end);
            finishReads();
          });
    }
  }

  private Duration toLeader() {
    return equals(leader) ? Duration.ZERO : setup.peerRoundTrip().dividedBy(2);
  }

  void propose(MessageLite request, CallReply reply) {
    if (StoreCopy.isCommand(request) && !consensus.alarms().isEmpty()) {
      throw EtcdError.CORRUPT.exception();
    }
    timeOut(reply);
    forwardSoon(new LogProposal(request, copy, reply));
  }

  private void timeOut(CallReply reply) {
    lane.after(REQUEST_TIMEOUT, () -> reply.end(EtcdError.TIMEOUT.status()));
  }

  /** A proposal that finds no leader is dropped, and its caller is not told. */
  private void forward(LogProposal proposal) {
    SimulatedMember next = leader;
    if (consensus.accept(this, proposal) || next == null || next.equals(this)) {
      return;
    }
    if (!isIsolated && !next.isIsolated) {
      next.lane.after(toLeader().plus(loop.millis(0.1, 1)), () -> next.forwardSoon(proposal));
    }
  }

  /** A deposed leader that continues may hear of the new one before it reads a proposal. */
  private void forwardSoon(LogProposal proposal) {
    if (equals(leader) && !consensus.leader().equals(Optional.of(this))) {
      lane.after(loop.millis(1, 300), () -> forward(proposal));
    } else {
      forward(proposal);
    }
  }

  /**
   * Runs {@code read} once a quorum has confirmed that this member is up to date.
   *
   * @param isRenewal whether it outlasts a change of the leader, which answers it without a round
   *     trip
   */
  void confirm(CallReply reply, boolean isRenewal, Runnable read) {
    Duration trips =
        peerDelay
            .plus(toLeader().multipliedBy(2))
            .plus(isRenewal ? Duration.ZERO : setup.peerRoundTrip());
    reads.add(new PendingRead(reply, read, isRenewal, loop.now() + trips.toNanos()));
    readTimeout.accept(reply);
    lane.after(trips.plus(loop.millis(0.2, 2)), this::askLeader);
  }

  private void askLeader() {
    if (!reads.isEmpty()
        && consensus.isInQuorum(this)
        && consensus.term() == term
        && consensus.leader().equals(Optional.ofNullable(leader))) {
      reads.stream()
          .filter(read -> read.earliestIndex <= loop.now())
          .forEach(read -> read.index = Math.min(read.index, consensus.log().size()));
      finishReads();
    }
  }

  private void finishReads() {
    reads.removeIf(read -> read.reply.isEnded());
    List<PendingRead> due = reads.stream().filter(read -> read.index <= copy.applied()).toList();
    reads.removeAll(due);
    due.forEach(read -> read.read.run());
  }

  @Override
  public String toString() {
    return "m" + id;
  }
}
