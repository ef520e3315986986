package dev.rondo.etcd.companion.engine;

import com.google.protobuf.MessageLite;
import dev.rondo.etcd.companion.auth.AuthState;
import dev.rondo.etcd.companion.auth.Caller;
import dev.rondo.etcd.companion.consensus.Consensus;
import dev.rondo.etcd.companion.consensus.KnownLeader;
import dev.rondo.etcd.companion.consensus.StateMachine;
import dev.rondo.etcd.companion.engine.apply.Ranges;
import dev.rondo.etcd.companion.engine.apply.ResponseHeaders;
import dev.rondo.etcd.companion.engine.apply.Txns;
import dev.rondo.etcd.companion.engine.apply.View;
import dev.rondo.etcd.companion.engine.apply.Writes;
import dev.rondo.etcd.companion.error.EtcdError;
import dev.rondo.etcd.companion.lease.Lessor;
import dev.rondo.etcd.companion.membership.Members;
import dev.rondo.etcd.companion.storage.Store;
import dev.rondo.etcd.wire.AlarmMember;
import dev.rondo.etcd.wire.AlarmRequest;
import dev.rondo.etcd.wire.AlarmResponse;
import dev.rondo.etcd.wire.AlarmType;
import dev.rondo.etcd.wire.CompactionRequest;
import dev.rondo.etcd.wire.CompactionResponse;
import dev.rondo.etcd.wire.DefragmentResponse;
import dev.rondo.etcd.wire.DeleteRangeRequest;
import dev.rondo.etcd.wire.DeleteRangeResponse;
import dev.rondo.etcd.wire.HashKVRequest;
import dev.rondo.etcd.wire.HashKVResponse;
import dev.rondo.etcd.wire.HashResponse;
import dev.rondo.etcd.wire.LeaseGrantRequest;
import dev.rondo.etcd.wire.LeaseGrantResponse;
import dev.rondo.etcd.wire.LeaseKeepAliveRequest;
import dev.rondo.etcd.wire.LeaseKeepAliveResponse;
import dev.rondo.etcd.wire.LeaseLeasesResponse;
import dev.rondo.etcd.wire.LeaseRevokeRequest;
import dev.rondo.etcd.wire.LeaseRevokeResponse;
import dev.rondo.etcd.wire.LeaseStatus;
import dev.rondo.etcd.wire.LeaseTimeToLiveRequest;
import dev.rondo.etcd.wire.LeaseTimeToLiveResponse;
import dev.rondo.etcd.wire.Member;
import dev.rondo.etcd.wire.MemberAddRequest;
import dev.rondo.etcd.wire.MemberAddResponse;
import dev.rondo.etcd.wire.MemberListRequest;
import dev.rondo.etcd.wire.MemberListResponse;
import dev.rondo.etcd.wire.MemberPromoteRequest;
import dev.rondo.etcd.wire.MemberPromoteResponse;
import dev.rondo.etcd.wire.MemberRemoveRequest;
import dev.rondo.etcd.wire.MemberRemoveResponse;
import dev.rondo.etcd.wire.MemberUpdateRequest;
import dev.rondo.etcd.wire.MemberUpdateResponse;
import dev.rondo.etcd.wire.MoveLeaderRequest;
import dev.rondo.etcd.wire.MoveLeaderResponse;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.PutResponse;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.StatusResponse;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs one member of the cluster: executes requests against the replicated state.
 *
 * <p>Services validate requests first (keys present, limits of a transaction). A method that takes
 * a {@link Caller} checks its permissions, and throws immediately if its token is invalid.
 * Responses include their headers. A future fails with {@link
 * dev.rondo.etcd.companion.error.EtcdErrorException} if etcd would refuse the request, and with a
 * gRPC status for the few failures for which etcd has no error of its own. Cancelling a future
 * stops waiting for the result; the change may still be applied.
 *
 * <p>Futures complete on threads of the consensus, the readers or the scheduler, which callbacks
 * must not block. Safe for use by many threads.
 */
public final class Engine implements AutoCloseable {
  /** The etcd version that this member reports and whose behaviour it reproduces. */
  public static final String VERSION = "3.5.16";

  private final EngineSettings settings;
  private final EngineExecutors executors;
  private final Store store;
  private final Lessor leases;
  private final Members table;
  private final ResponseHeaders responseHeaders;
  private final Txns txns;
  private final RemovalDetector removalDetector;
  private final LeadershipNotifier leadershipNotifier;
  private final AppliedIndex applied = new AppliedIndex();
  private final Replica replica;
  private final Consensus consensus;
  private final PeerMonitor peerMonitor;
  private final Proposals proposals;
  private final Quota quota;
  private final LinearizableReads reads;
  private final LeaseExpirer leaseExpirer;
  private final MembershipReconciler membershipReconciler;
  private final LeaderClient leaderClient;
  private final MembershipRequestHandler membershipRequests;
  private final AuthRequestHandler authRequests;
  private final Publisher publisher;
  private volatile boolean isKilled;

  private Engine(
      EngineSettings settings,
      EngineExecutors executors,
      Store store,
      Lessor leases,
      Function<StateMachine, Consensus> opening) {
    this.settings = settings;
    this.executors = executors;
    this.store = store;
    this.leases = leases;
    table = new Members(settings.founders());
    var auth = new AuthState(leases, settings.tokenTtl(), executors.nanoTime());
    responseHeaders = new ResponseHeaders(settings.clusterId(), settings.memberId(), store);
    txns = new Txns(store, leases, responseHeaders);
    removalDetector = new RemovalDetector(settings, executors);
    leadershipNotifier = new LeadershipNotifier(executors);
    var pendingProposals = new PendingProposals(settings);
    var changes = new MembershipApplier(table, responseHeaders, removalDetector::removed);
    var applier = new Applier(store, leases, table, auth, responseHeaders, changes);
    var saved = new SavedState(auth, table, leases, store);
    replica =
        new Replica(applier, pendingProposals, applied, responseHeaders, leadershipNotifier, saved);
    consensus = opening.apply(replica);
    peerMonitor = new PeerMonitor(settings, consensus, table, removalDetector, executors);
    proposals =
        new Proposals(
            settings, consensus, leadershipNotifier, pendingProposals, peerMonitor, executors);
    quota = new Quota(settings, store, proposals);
    reads = new LinearizableReads(settings, consensus, leadershipNotifier, applied, executors);
    leaseExpirer = new LeaseExpirer(settings, leases, leadershipNotifier, proposals, executors);
    membershipReconciler =
        new MembershipReconciler(settings, consensus, table, proposals, applied, executors);
    var leaderLeaseHandler = new LeaderLeaseHandler(consensus, applied, leases, proposals);
    var requestHandler = new PeerRequestHandler(leaderLeaseHandler, membershipReconciler);
    replica.setRequestHandler(requestHandler::handle);
    leaderClient = new LeaderClient(settings, consensus, requestHandler, executors);
    membershipRequests =
        new MembershipRequestHandler(
            settings,
            consensus,
            table,
            proposals,
            reads,
            leaderClient,
            peerMonitor,
            responseHeaders,
            executors);
    authRequests =
        new AuthRequestHandler(
            auth, proposals, reads, applied, executors, settings.hasNewerAuthRules());
    publisher = new Publisher(settings, proposals, executors);
  }

  /**
   * Starts a member. It joins the consensus immediately and serves requests as soon as there is a
   * leader.
   *
   * @param store an empty store, to which only the engine writes
   * @param leases a lessor without leases
   * @param opening creates this member's {@link Consensus}, which the engine closes
   */
  public static Engine start(
      EngineSettings settings,
      EngineExecutors engineExecutors,
      Store store,
      Lessor leases,
      Function<StateMachine, Consensus> opening) {
    var engine = new Engine(settings, engineExecutors, store, leases, opening);
    engine.publisher.publish();
    return engine;
  }

  /** Returns what serves logins and the requests about users and roles. */
  public AuthRequestHandler auth() {
    return authRequests;
  }

  /** Completes when this member has applied all that is committed now. */
  public CompletableFuture<Void> catchUp() {
    return reads.confirm().copy();
  }

  /** Returns the index of the last entry that this member knows to be committed. */
  public long committedIndex() {
    return consensus.committedIndex();
  }

  public CompletableFuture<PutResponse> put(PutRequest request, Caller caller) {
    return grow(authRequests.commandOf(caller).setPut(request));
  }

  public CompletableFuture<DeleteRangeResponse> deleteRange(
      DeleteRangeRequest request, Caller caller) {
    return proposals.propose(authRequests.commandOf(caller).setDeleteRange(request));
  }

  /** Reads keys for the server itself. */
  public CompletableFuture<RangeResponse> range(RangeRequest request) {
    return range(request, Caller.SERVER);
  }

  /** Reads keys. A read of a single key is short, so it does not switch to a reader thread. */
  public CompletableFuture<RangeResponse> range(RangeRequest request, Caller caller) {
    boolean isShort = request.getRangeEnd().isEmpty();
    return read(
        request.getSerializable(),
        isShort,
        () -> {
          authRequests.rights(caller).check(request);
          return Ranges.range(new View.Newest(store), request, responseHeaders::at);
        });
  }

  public CompletableFuture<TxnResponse> txn(TxnRequest request, Caller caller) {
    if (!Txns.isReadOnly(request)) {
      return grow(authRequests.commandOf(caller).setTxn(request));
    }
    return read(
        Txns.isSerializable(request),
        Txns.isShort(request),
        () -> {
          authRequests.rights(caller).check(request);
          return txns.read(request);
        });
  }

  /** Proposes a change that may need space, unless the quota refuses it. */
  private <T extends MessageLite> CompletableFuture<T> grow(Command.Builder change) {
    var refusal = quota.refusal(change);
    return refusal.isPresent()
        ? CompletableFuture.failedFuture(refusal.get())
        : proposals.propose(change);
  }

  private <T> CompletableFuture<T> read(boolean isSerializable, boolean isShort, Supplier<T> read) {
    if (!isSerializable) {
      var confirmed = reads.confirm();
      return isShort
          ? confirmed.thenApply(done -> read.get())
          : confirmed.thenApplyAsync(done -> read.get(), executors.readers());
    }
    return isShort ? now(read) : CompletableFuture.supplyAsync(read, executors.readers());
  }

  private static <T> CompletableFuture<T> now(Supplier<T> read) {
    try {
      return CompletableFuture.completedFuture(read.get());
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /**
   * Compacts the store. A physical compaction completes when this member has removed all compacted
   * revisions.
   */
  public CompletableFuture<CompactionResponse> compact(CompactionRequest request) {
    CompletableFuture<CompactionResponse> compacted =
        proposals.propose(Command.newBuilder().setCompact(request));
    return request.getPhysical()
        ? compacted.thenCompose(response -> store.swept().thenApply(done -> response))
        : compacted;
  }

  /** Grants a lease, with a random id if the request has none. */
  public CompletableFuture<LeaseGrantResponse> leaseGrant(LeaseGrantRequest request) {
    var grant = request.toBuilder();
    while (grant.getID() == Writes.NO_LEASE) {
      grant.setID(ThreadLocalRandom.current().nextLong(Long.MAX_VALUE));
    }
    return grow(Command.newBuilder().setLeaseGrant(grant));
  }

  public CompletableFuture<LeaseRevokeResponse> leaseRevoke(
      LeaseRevokeRequest request, Caller caller) {
    return proposals.propose(authRequests.commandOf(caller).setLeaseRevoke(request));
  }

  /** Renews a lease. The TTL in the response is 0 if the lease does not exist. */
  public CompletableFuture<LeaseKeepAliveResponse> leaseRenew(long id) {
    // Created first, so that the revision in the header is never one at which the lease was already
    // revoked.
    var header = responseHeaders.now();
    var request = LeaseKeepAliveRequest.newBuilder().setID(id);
    return leaderClient
        .send(PeerRequest.newBuilder().setLeaseRenew(request).build())
        .thenApply(answer -> answer.getLeaseRenew().toBuilder().setHeader(header).build());
  }

  /**
   * Returns the remaining time of a lease. The TTL in the response is -1 if the lease does not
   * exist.
   */
  public CompletableFuture<LeaseTimeToLiveResponse> leaseTimeToLive(
      LeaseTimeToLiveRequest request) {
    return leaderClient
        .send(PeerRequest.newBuilder().setLeaseTimeToLive(request).build())
        .thenApply(
            answer ->
                answer.getLeaseTimeToLive().toBuilder().setHeader(responseHeaders.now()).build());
  }

  public CompletableFuture<LeaseLeasesResponse> leaseLeases() {
    return CompletableFuture.supplyAsync(this::listLeases, executors.readers());
  }

  public int leaseCount() {
    return leases.count();
  }

  private LeaseLeasesResponse listLeases() {
    var response = LeaseLeasesResponse.newBuilder().setHeader(responseHeaders.now());
    for (long id : leases.ids()) {
      response.addLeases(LeaseStatus.newBuilder().setID(id));
    }
    return response.build();
  }

  public CompletableFuture<MemberAddResponse> memberAdd(MemberAddRequest request) {
    return membershipRequests.add(request);
  }

  public CompletableFuture<MemberRemoveResponse> memberRemove(MemberRemoveRequest request) {
    return membershipRequests.remove(request);
  }

  public CompletableFuture<MemberUpdateResponse> memberUpdate(MemberUpdateRequest request) {
    return membershipRequests.update(request);
  }

  public CompletableFuture<MemberPromoteResponse> memberPromote(MemberPromoteRequest request) {
    return membershipRequests.promote(request);
  }

  public CompletableFuture<MemberListResponse> memberList(MemberListRequest request) {
    return membershipRequests.list(request);
  }

  public CompletableFuture<MoveLeaderResponse> moveLeader(MoveLeaderRequest request) {
    return membershipRequests.moveLeader(request);
  }

  public CompletableFuture<StatusResponse> status() {
    var leadership = consensus.leadership();
    var response =
        StatusResponse.newBuilder()
            .setHeader(responseHeaders.now())
            .setVersion(VERSION)
            .setDbSize(store.size() + tableSize())
            .setDbSizeInUse(store.sizeInUse() + tableSize())
            .setLeader(leadership.leader())
            .setRaftTerm(leadership.term())
            .setRaftIndex(consensus.committedIndex())
            .setRaftAppliedIndex(applied.get())
            .setIsLearner(isLearner());
    if (!leadership.isKnown()) {
      response.addErrors(EtcdError.NO_LEADER.text());
    }
    table.alarms(AlarmType.NONE).stream().map(Engine::text).forEach(response::addErrors);
    return CompletableFuture.completedFuture(response.build());
  }

  /** Returns the size of the member table, which etcd stores in its database. */
  private long tableSize() {
    return table.list().stream().mapToLong(Member::getSerializedSize).sum();
  }

  /** Formats an alarm as etcd does, including the space at the end. */
  private static String text(AlarmMember alarm) {
    var member =
        alarm.getMemberID() == 0
            ? ""
            : "memberID:%s ".formatted(Long.toUnsignedString(alarm.getMemberID()));
    return "%salarm:%s ".formatted(member, alarm.getAlarm());
  }

  /** Returns the alarms that this member knows of. */
  public List<AlarmMember> alarms() {
    return table.alarms(AlarmType.NONE);
  }

  public CompletableFuture<AlarmResponse> alarm(AlarmRequest request) {
    return proposals.propose(Command.newBuilder().setAlarm(request));
  }

  /**
   * Defragments the store, then writes a snapshot and drops the log before it, which frees disk
   * space.
   */
  public CompletableFuture<DefragmentResponse> defragment() {
    return CompletableFuture.supplyAsync(
        () -> {
          store.defragment();
          consensus.saveState();
          return DefragmentResponse.getDefaultInstance();
        },
        executors.readers());
  }

  public CompletableFuture<HashResponse> hash() {
    return CompletableFuture.supplyAsync(
        () -> {
          var hash = store.hash(0);
          return HashResponse.newBuilder()
              .setHeader(responseHeaders.at(hash.revision()))
              .setHash(hash.hash())
              .build();
        },
        executors.readers());
  }

  public CompletableFuture<HashKVResponse> hashKv(HashKVRequest request) {
    return CompletableFuture.supplyAsync(
        () -> {
          var hash = store.hash(request.getRevision());
          return HashKVResponse.newBuilder()
              .setHeader(responseHeaders.now())
              .setHash(hash.hash())
              .setCompactRevision(hash.compactRevision())
              .build();
        },
        executors.readers());
  }

  /** Returns a header with this member's ids and term, and the store's current revision. */
  public ResponseHeader header() {
    return responseHeaders.now();
  }

  /** Returns a header with this member's ids and term, and the given revision. */
  public ResponseHeader header(long revision) {
    return responseHeaders.at(revision);
  }

  public long id() {
    return settings.memberId();
  }

  public long clusterId() {
    return settings.clusterId();
  }

  /** Returns what this member currently knows about the leader. */
  public KnownLeader leadership() {
    return consensus.leadership();
  }

  /** Returns whether this member has that leader, and new reads will not fail for the change. */
  public boolean follows(long leader) {
    var now = consensus.leadership();
    return now.leader() == leader && now.equals(leadershipNotifier.now());
  }

  public boolean hasLeader() {
    return consensus.leadership().isKnown();
  }

  /**
   * Returns this member's entry in the member table; empty until this member has applied the change
   * that added it.
   */
  public Optional<Member> self() {
    return table.find(settings.memberId());
  }

  /**
   * Returns whether this member is a learner. Until it is in its own member table, the
   * configuration of the consensus decides.
   */
  public boolean isLearner() {
    return self()
        .map(Member::getIsLearner)
        .orElseGet(() -> !consensus.configuration().voters().contains(settings.memberId()));
  }

  /** Returns the maximum size of this member's store in bytes. */
  public long quota() {
    return settings.quota();
  }

  public RequestLimits limits() {
    return settings.limits();
  }

  public Duration electionTimeout() {
    return settings.electionTimeout();
  }

  /** Returns the store, for watches. Only this engine writes to it. */
  public Store store() {
    return store;
  }

  /**
   * Runs the listener immediately, and again whenever the term or the leader has changed. The
   * listener reads the new state itself, for example with {@link #hasLeader}. It must not block,
   * because it runs on a thread of the engine.
   */
  public void onLeadership(Runnable listener) {
    leadershipNotifier.onChange(listener);
  }

  /**
   * Runs the listener once, on the scheduler, about one second after this member was removed from
   * the cluster.
   */
  public void onRemoved(Runnable listener) {
    removalDetector.onRemoved(listener);
  }

  /** Calls the listener once when this member can no longer take part. It must not block. */
  public void onFailure(Consumer<Throwable> listener) {
    var unused = replica.failure().thenAccept(listener);
  }

  /** Announces that the member is being killed: its calls end, but their clients have not left. */
  public void expectKill() {
    isKilled = true;
  }

  public boolean isKilled() {
    return isKilled;
  }

  /** Starts an election; see {@link Consensus#campaign}. */
  public void campaign() {
    consensus.campaign();
  }

  /**
   * Stops immediately; to the other members this looks like a crash. Pending requests fail with
   * STOPPED.
   */
  @Override
  public void close() {
    publisher.close();
    peerMonitor.close();
    leaseExpirer.close();
    membershipReconciler.close();
    leaderClient.close();
    reads.close();
    proposals.close();
    consensus.close();
  }

  @Override
  public String toString() {
    return consensus.toString();
  }
}
