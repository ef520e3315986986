package dev.rondo.etcd.companion.consensus.ratis;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.companion.consensus.Configuration;
import dev.rondo.etcd.companion.consensus.Consensus;
import dev.rondo.etcd.companion.consensus.ConsensusException;
import dev.rondo.etcd.companion.consensus.Journal;
import dev.rondo.etcd.companion.consensus.KnownLeader;
import dev.rondo.etcd.companion.consensus.MemberSettings;
import dev.rondo.etcd.companion.consensus.Network;
import dev.rondo.etcd.companion.consensus.NotConfirmedException;
import dev.rondo.etcd.companion.consensus.NotDeliveredException;
import dev.rondo.etcd.companion.consensus.NotProposedException;
import dev.rondo.etcd.companion.consensus.NotProposedException.NotProposedReason;
import dev.rondo.etcd.companion.consensus.ProposalOutcomeUnknownException;
import dev.rondo.etcd.companion.consensus.StateMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/**
 * Implements the consensus with Apache Ratis. The members share a JVM and a {@link Network}. It
 * carries the messages of Ratis and also those that bypass Ratis: entries for the leader, requests
 * for read indexes, and the requests of {@link #sendRequest}.
 */
public final class RatisConsensus implements Consensus {
  /** A member that was removed from its cluster is closed well within this time. */
  private static final Duration REMOVAL_TIME = Duration.ofSeconds(10);

  private final MemberSettings settings;
  private final MemberMemory memory;
  private final Journal journal;
  private final Network<RatisConsensus> network;
  private final StateMachine machine;
  private final ClientId clientId = ClientId.randomId();
  private final Followers followers = new Followers();
  private final ServerThreads threads;
  private final LeadershipMonitor leadershipMonitor;
  private final AppliedLog applied;
  private final RaftGroupId groupId;
  private final RaftServer server;
  private final RaftServer.Division division;
  private final CurrentConfiguration configuration;
  private final RatisInternals internals;
  private final InMemoryLog log;
  private final LogReceiver receiver;
  private final AtomicBoolean closed = new AtomicBoolean();

  private RatisConsensus(
      MemberSettings settings,
      Network<RatisConsensus> network,
      StateMachine machine,
      MemberMemory memory,
      Journal journal,
      ServerThreads threads)
      throws IOException {
    this.settings = settings;
    this.network = network;
    this.machine = machine;
    this.memory = memory;
    this.journal = journal;
    this.threads = threads;
    applied = new AppliedLog(this, machine, memory.entries(), journal, settings.keptEntries());
    applied.load(memory.takeSnapshot());
    var peer = PeerIds.of(settings.member());
    var name = "member-" + peer;
    var consensusTimings = settings.timings();
    leadershipMonitor =
        new LeadershipMonitor(
            name,
            this::leadership,
            this::leadershipChanged,
            this::hasQuorumWithin,
            this::resign,
            consensusTimings.heartbeat(),
            consensusTimings.electionMax());
    groupId = RaftGroupId.valueOf(network.id());
    server =
        RaftServer.newBuilder()
            .setServerId(peer)
            .setGroup(RaftGroup.valueOf(groupId, PeerIds.all(settings.initial())))
            .setOption(RaftStorage.StartupOption.RECOVER)
            .setStateMachine(applied)
            .setThreadGroup(threads.group())
            .setProperties(RatisProperties.of(settings, !memory.hasRun()))
            .setParameters(LocalRpcType.parameters(this))
            .build();
    division = server.getDivision(groupId);
    configuration = new CurrentConfiguration(division);
    internals = new RatisInternals(division);
    receiver = new LogReceiver(division, internals, applied);
    log = new InMemoryLog(division, memory, internals::leaderAppended);
    log.open(log.getSnapshotIndex(), entry -> {});
    internals.configure(applied.configurationAndUnapplied());
  }

  /**
   * Starts a member, for the first time or again with what it remembers. Returns when its state is
   * loaded and the other members can reach it.
   */
  public static RatisConsensus start(
      MemberSettings settings,
      Network<RatisConsensus> network,
      StateMachine machine,
      MemberMemory memory,
      Journal journal)
      throws IOException {
    var threads = new ServerThreads(PeerIds.of(settings.member()).toString(), machine::failed);
    var made = new AtomicReference<RatisConsensus>();
    threads.run(
        () -> made.set(new RatisConsensus(settings, network, machine, memory, journal, threads)));
    var member = Objects.requireNonNull(made.get());
    try {
      threads.run(() -> member.internals.start(member.log));
    } catch (IOException e) {
      member.close();
      throw e;
    }
    network.attach(settings.member(), member);
    member.leadershipMonitor.start();
    return member;
  }

  @Override
  public CompletableFuture<Void> propose(ByteString entry) {
    if (entry.isEmpty() || entry.size() > MAX_ENTRY_BYTES) {
      throw new IllegalArgumentException(
          "internal error: a Raft log entry must have 1 byte to %s MiB, but had %s bytes"
                  .formatted(MAX_ENTRY_BYTES >> 20, entry.size())
              + "; this is a bug in the companion");
    }
    long leader = leadership().leader();
    if (leader == KnownLeader.NONE) {
      return CompletableFuture.failedFuture(
          new NotProposedException(NotProposedReason.NO_LEADER, "no leader is known", null));
    }
    return leader == settings.member()
        ? append(entry)
        : RatisReplies.translated(
            call(leader, peer -> peer.append(entry)), RatisConsensus::forwardingFailure);
  }

  private static ConsensusException forwardingFailure(Throwable cause) {
    if (cause instanceof ConsensusException answer) {
      return answer;
    }
    return cause instanceof NotDeliveredException
        ? new NotProposedException(
            NotProposedReason.NO_LEADER, "the leader cannot be reached", cause)
        : new ProposalOutcomeUnknownException("the leader's response was lost", cause);
  }

  /** Appends an entry to this member's log if it is the leader. */
  private CompletableFuture<Void> append(ByteString entry) {
    var ratisProposal = new RatisProposal(entry);
    var request =
        RaftClientRequest.newBuilder()
            .setClientId(clientId)
            .setServerId(server.getId())
            .setGroupId(groupId)
            .setCallId(CallId.getAndIncrement())
            .setMessage(ratisProposal)
            .setType(RaftClientRequest.writeRequestType())
            .build();
    // The division handles requests on the caller's thread. The server would pass each request to
    // another thread and wait for that.
    var direct = (RaftClientAsynchronousProtocol) division;
    return RatisReplies.replied(
        requestLeader(() -> direct.submitClientRequestAsync(request)), ratisProposal::failure);
  }

  private interface ClientRequest {
    CompletableFuture<RaftClientReply> ask() throws IOException;
  }

  private static CompletableFuture<RaftClientReply> requestLeader(ClientRequest clientRequest) {
    try {
      return clientRequest.ask();
    } catch (IOException | RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public CompletableFuture<Long> readIndex() {
    long leader = leadership().leader();
    if (leader == KnownLeader.NONE) {
      return CompletableFuture.failedFuture(new NotConfirmedException("no leader is known", null));
    }
    var confirmed =
        RatisReplies.translated(
            leader == settings.member()
                ? confirmedIndex()
                : call(leader, RatisConsensus::confirmedIndex),
            RatisConsensus::confirmationFailure);
    if (!confirmed.isDone()) {
      var timeout =
          leadershipMonitor.later(
              settings.timings().electionMax(),
              () ->
                  confirmed.completeExceptionally(
                      new NotConfirmedException("no response within an election timeout", null)));
      var unused = confirmed.whenComplete((index, failure) -> timeout.run());
    }
    return confirmed;
  }

  private static ConsensusException confirmationFailure(Throwable cause) {
    return cause instanceof ConsensusException answer
        ? answer
        : new NotConfirmedException("the leader cannot be reached", cause);
  }

  /** Returns the index to read at, if this member is the leader and a majority confirms that. */
  private CompletableFuture<Long> confirmedIndex() {
    var now = leadership();
    if (!now.leads()) {
      return CompletableFuture.failedFuture(
          new NotConfirmedException("the member is not the leader", null));
    }
    return new ReadIndexRound(settings.member(), committedIndex(), configuration.quorums())
        .start(voter -> call(voter, peer -> peer.isInTerm(now.term())));
  }

  private CompletableFuture<Boolean> isInTerm(long term) {
    return CompletableFuture.completedFuture(division.getInfo().getCurrentTerm() == term);
  }

  @Override
  public void campaign() {
    if (leadership().isKnown()) {
      return;
    }
    var last = log.getLastEntryTermIndex();
    var request =
        StartLeaderElectionRequestProto.newBuilder()
            .setServerRequest(
                RaftRpcRequestProto.newBuilder()
                    .setRequestorId(server.getId().toByteString())
                    .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(groupId)))
            .setLeaderLastEntry(
                last == null ? TermIndexProto.getDefaultInstance() : last.toProto());
    try {
      server.startLeaderElection(request.build()); // refused if an election has begun meanwhile
    } catch (IOException e) {
      throw new UncheckedIOException(
          "internal error: cannot start an election" + RatisInternals.FAULT_ADVICE, e);
    }
  }

  @Override
  public KnownLeader leadership() {
    var info = division.getInfo();
    long term = info.getCurrentTerm();
    if (closed.get() || !info.isAlive()) {
      return new KnownLeader(term, KnownLeader.NONE, false);
    }
    long leader = PeerIds.member(info.getLeaderId());
    boolean leads = leader == settings.member() && info.isLeader() && info.isLeaderReady();
    // If a new term has begun in the meantime, its leader is not known yet.
    return info.getCurrentTerm() == term
        ? new KnownLeader(term, leader, leads)
        : new KnownLeader(info.getCurrentTerm(), KnownLeader.NONE, false);
  }

  @Override
  public long committedIndex() {
    return memory.committed(AppliedLog.ours(log.getLastCommittedIndex()));
  }

  @Override
  public long appliedIndex() {
    return applied.appliedIndex();
  }

  @Override
  public OptionalLong matchIndex(long member) {
    if (!isLeader()) {
      return OptionalLong.empty();
    }
    if (member == settings.member()) {
      return OptionalLong.of(log.getNextIndex());
    }
    return configuration().contains(member) ? followers.matchIndex(member) : OptionalLong.empty();
  }

  @Override
  public Configuration configuration() {
    return configuration.members();
  }

  @Override
  public boolean isReconfiguring() {
    var latest = division.getRaftConf();
    return !latest.getPreviousPeers().isEmpty()
        || latest.getLogEntryIndex() > log.getLastCommittedIndex();
  }

  @Override
  public CompletableFuture<Void> reconfigure(Configuration expected, Configuration next) {
    var arguments =
        SetConfigurationRequest.Arguments.newBuilder()
            .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
            .setServersInCurrentConf(PeerIds.voters(expected))
            .setListenersInCurrentConf(PeerIds.learners(expected))
            .setServersInNewConf(PeerIds.voters(next))
            .setListenersInNewConf(PeerIds.learners(next))
            .build();
    var request =
        new SetConfigurationRequest(
            clientId, server.getId(), groupId, CallId.getAndIncrement(), arguments);
    var reply = requestLeader(() -> server.setConfigurationAsync(request));
    return RatisReplies.replied(
        reply, RatisReplies.refusal("the membership change", reply.isDone()));
  }

  @Override
  public CompletableFuture<Void> transferLeadership(long target, Duration timeout) {
    if (!configuration().voters().contains(target)) {
      return CompletableFuture.failedFuture(
          new NotProposedException(NotProposedReason.REFUSED, "the target is not a voter", null));
    }
    var request =
        new TransferLeadershipRequest(
            clientId,
            server.getId(),
            groupId,
            CallId.getAndIncrement(),
            PeerIds.of(target),
            timeout.toMillis());
    var reply = requestLeader(() -> server.transferLeadershipAsync(request));
    return RatisReplies.replied(
        reply, RatisReplies.refusal("the leadership transfer", reply.isDone()));
  }

  private void leadershipChanged(KnownLeader now) {
    if (now.leads()) {
      internals.skipQuorumChecks(); // the monitor makes them from now on
    }
    machine.leadershipChanged(now);
  }

  private boolean hasQuorumWithin(long millis) {
    return configuration
        .quorums()
        .agree(voter -> voter == settings.member() || followers.respondedWithin(voter, millis));
  }

  private void resign() {
    var request =
        new TransferLeadershipRequest(
            clientId,
            server.getId(),
            groupId,
            CallId.getAndIncrement(),
            null,
            settings.timings().electionMax().toMillis());
    var unused = requestLeader(() -> server.transferLeadershipAsync(request));
  }

  @Override
  public CompletableFuture<ByteString> sendRequest(long member, ByteString message) {
    return call(member, peer -> peer.machine.handleRequest(settings.member(), message));
  }

  <R> CompletableFuture<R> call(
      long member, Function<RatisConsensus, CompletableFuture<R>> request) {
    return network.call(settings.member(), member, request);
  }

  RaftServer server() {
    return server;
  }

  Followers followers() {
    return followers;
  }

  Duration heartbeat() {
    return settings.timings().heartbeat();
  }

  LogEntries entries() {
    return memory.entries();
  }

  LogReceiver receiver() {
    return receiver;
  }

  @Nullable RatisSnapshot capture() {
    return applied.capture();
  }

  void checkLeadership() {
    leadershipMonitor.checkSoon();
  }

  void configurationApplied(LogEntryProto entry) {
    internals.configurationApplied(entry);
  }

  /** Ratis ends by itself when the member was removed, and after an error that it only logs. */
  void serverEnded() {
    if (configuration().contains(settings.member())) {
      var failure =
          new IllegalStateException(
              "a member's Raft server has stopped unexpectedly; look for an earlier "
                  + "error from Ratis in the log");
      var unused = leadershipMonitor.later(REMOVAL_TIME, () -> machine.failed(failure));
    }
  }

  @Override
  public void saveState() {
    var snapshot = applied.capture();
    if (snapshot != null) {
      journal.save(snapshot.state()).join();
    }
  }

  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    RatisLogs.quiet(); // the others are about to lose this member
    network.detach(settings.member());
    leadershipMonitor.close();
    receiver.close();
    try {
      closeServer();
      log.close();
      memory.remember(log.loadMetadata(), applied.stop());
    } catch (IOException e) {
      throw new IllegalStateException(
          "a member could not be stopped because of an internal error"
              + RatisInternals.FAULT_ADVICE,
          e);
    }
  }

  private void closeServer() throws IOException {
    try {
      threads.close(server);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public String toString() {
    return division.getInfo().getCurrentRole()
        + ", "
        + leadership()
        + ", committed "
        + committedIndex()
        + ", applied "
        + appliedIndex();
  }
}
