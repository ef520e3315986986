package dev.rondo.etcd.companion;

import dev.rondo.etcd.companion.consensus.Configuration;
import dev.rondo.etcd.companion.engine.Engine;
import dev.rondo.etcd.companion.error.EtcdError;
import dev.rondo.etcd.companion.error.EtcdErrorException;
import dev.rondo.etcd.companion.membership.MemberIds;
import dev.rondo.etcd.companion.rpc.MemberServer;
import dev.rondo.etcd.wire.Member;
import dev.rondo.etcd.wire.MemberAddRequest;
import dev.rondo.etcd.wire.MemberListRequest;
import dev.rondo.etcd.wire.MoveLeaderRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * An etcd-compatible cluster in this JVM. Its members can be killed, paused and isolated.
 *
 * <pre>{@code
 * try (var cluster = CompanionCluster.builder().members(3).start()) {
 *   var endpoints = cluster.endpoints(); // for any etcd client
 *   cluster.leader().kill();
 *   cluster.awaitLeader();
 * }
 * }</pre>
 *
 * <p>The cluster keeps its data until it is closed: a killed member has its data again after a
 * restart. {@link #close} stops all members and releases all threads, ports and files. This class
 * is for tests, development and demos; use etcd in production. It is thread-safe.
 *
 * <p>Responses are the same as those of etcd 3.5. One known difference: a member that is added as a
 * voter counts towards the quorum only after it has started and caught up.
 *
 * <p>The consensus occasionally needs a thread of the JVM's common pool. A test that blocks all
 * threads of that pool, for example in {@code Thread.sleep}, stops the cluster. Waiting for a
 * {@link CompletableFuture} there is safe, because the pool then adds threads.
 */
public final class CompanionCluster implements AutoCloseable {
  /** The etcd version that members report. */
  public static final String ETCD_VERSION = Engine.VERSION;

  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

  private final CompanionSettings settings;
  private final ClusterEventLog eventLog = new ClusterEventLog(Clock.systemUTC());
  private final ClusterResources resources = new ClusterResources();
  private final MemberFactory memberFactory;
  private final List<CompanionMember> members = new CopyOnWriteArrayList<>();
  private boolean closed; // guarded by this

  private CompanionCluster(CompanionSettings settings) {
    this.settings = settings;
    this.memberFactory = new MemberFactory(settings, resources);
  }

  /** Returns a builder for a cluster with one member. */
  public static CompanionClusterBuilder builder() {
    return new CompanionClusterBuilder();
  }

  static CompanionCluster start(CompanionSettings settings, List<CompanionMemberOptions> founders) {
    var cluster = new CompanionCluster(settings);
    try {
      cluster.found(founders);
      cluster.awaitReady(DEFAULT_TIMEOUT);
      return cluster;
    } catch (RuntimeException e) {
      cluster.close();
      throw e;
    }
  }

  private void found(List<CompanionMemberOptions> options) {
    var token = resources.folder().getFileName().toString();
    var founders = new ArrayList<Member>();
    for (int i = 0; i < options.size(); i++) {
      var peerUrl = options.get(i).peerUrl(i);
      founders.add(
          Member.newBuilder()
              .setID(MemberIds.initial(List.of(peerUrl), token))
              .setName(options.get(i).name(i))
              .addPeerURLs(peerUrl)
              .build());
    }
    var ids = founders.stream().map(Member::getID).collect(Collectors.toSet());
    if (ids.size() < founders.size()) {
      throw new IllegalStateException("two members have the same peer URL");
    }
    memberFactory.setFounders(MemberIds.cluster(ids), founders);
    for (int i = 0; i < options.size(); i++) {
      members.add(newMember(founders.get(i).getID(), Configuration.of(ids), options.get(i)));
    }
    members.parallelStream().forEach(CompanionMember::start);
  }

  private CompanionMember newMember(
      long id, Configuration initial, CompanionMemberOptions options) {
    int number = members.size();
    var name = options.name(number);
    var tls = settings.tls();
    if (tls == null && options.identity() != null) {
      throw new IllegalStateException(name + " has a certificate, but the cluster has no TLS");
    }
    var server =
        new MemberServer(
            options.address(),
            Optional.ofNullable(tls).map(common -> common.of(name, options.identity())),
            resources.loops(),
            Runnable::run);
    var endpoint = settings.scheme() + "://" + options.urlHost() + ":" + server.address().getPort();
    var advertised = options.advertised().isEmpty() ? List.of(endpoint) : options.advertised();
    resources.faults().add(id);
    return new CompanionMember(
        this,
        memberFactory,
        id,
        name,
        options.peerUrl(number),
        endpoint,
        advertised,
        initial,
        server);
  }

  /** Returns the client URLs of all members, in the order in which they joined. */
  public List<String> endpoints() {
    return members.stream().map(CompanionMember::endpoint).toList();
  }

  /** Returns a member by its number, starting at 0. */
  public CompanionMember member(int number) {
    return members.get(number);
  }

  /** Returns all members in the order in which they joined, including those that are down. */
  public List<CompanionMember> members() {
    return List.copyOf(members);
  }

  /**
   * Waits until all members that are running, not paused and not isolated follow the same leader.
   *
   * @throws IllegalStateException if that takes longer than {@code atMost}
   */
  public void awaitReady(Duration atMost) {
    await("cluster that is ready", atMost, this::isReady);
  }

  private boolean isReady() {
    var leader = currentLeader();
    return leader.isPresent()
        && members.stream()
            .filter(CompanionMember::shouldTakePart)
            .allMatch(member -> member.follows(leader.get().id()));
  }

  /**
   * Returns the current leader.
   *
   * @throws IllegalStateException if there is none; {@link #awaitLeader} waits for one
   */
  public CompanionMember leader() {
    return currentLeader()
        .orElseThrow(() -> new IllegalStateException("the cluster has no leader at this moment"));
  }

  /** A disconnected leader may not have noticed its successor yet, so the highest term wins. */
  private Optional<CompanionMember> currentLeader() {
    return members.stream()
        .filter(CompanionMember::shouldTakePart)
        .filter(CompanionMember::isLeader)
        .max(Comparator.comparingLong(CompanionMember::term));
  }

  /**
   * Waits up to 30 seconds for a leader that is neither paused nor isolated, and returns it.
   *
   * @throws IllegalStateException if there is none within that time
   */
  public CompanionMember awaitLeader() {
    await("leader", DEFAULT_TIMEOUT, () -> currentLeader().isPresent());
    return leader();
  }

  /**
   * Transfers leadership to a member, numbered from 0. Returns when that member is the leader.
   *
   * @throws IllegalStateException if the member is down, is a learner, or does not become the
   *     leader within 30 seconds
   */
  public void moveLeader(int number) {
    var target = member(number);
    target.running();
    eventLog.note(target.name(), "is to lead");
    if (!target.isLeader()) {
      var request = MoveLeaderRequest.newBuilder().setTargetID(target.id()).build();
      get("move the leadership to " + target, leader().running().engine().moveLeader(request));
    }
    await("leadership of " + target, DEFAULT_TIMEOUT, target::isLeader);
  }

  /** Returns the link from one member to another, both numbered from 0. */
  public CompanionLink link(int from, int to) {
    return link(member(from), member(to));
  }

  /** Returns the link from one member to another. */
  public CompanionLink link(CompanionMember from, CompanionMember to) {
    if (from == to) {
      throw new IllegalArgumentException(from + " has no link to itself");
    }
    return new MemberLink(resources.faults(), eventLog, from, to);
  }

  /** Adds a voting member and starts it. Returns when it has caught up and votes. */
  public CompanionMember addMember() {
    var added = add(false);
    await(
        added + " as a voter",
        DEFAULT_TIMEOUT,
        () -> added.follows(leader().id()) && !added.isLearner());
    return added;
  }

  /**
   * Adds a learner and starts it. Returns when the learner follows the leader, which may be before
   * it has caught up. Clients can promote it once it has caught up.
   */
  public CompanionMember addLearner() {
    var added = add(true);
    await(added + " as a learner", DEFAULT_TIMEOUT, () -> added.follows(leader().id()));
    return added;
  }

  private CompanionMember add(boolean isLearner) {
    var peerUrl = new CompanionMemberOptions().peerUrl(members.size());
    var request = MemberAddRequest.newBuilder().addPeerURLs(peerUrl).setIsLearner(isLearner);
    await("member to be added", DEFAULT_TIMEOUT, () -> isAdded(request.build()));
    return join(peerUrl, options -> {});
  }

  /**
   * Returns false if the cluster is not ready for another member: like etcd, it first wants all
   * voters to have been connected for five election timeouts.
   */
  private boolean isAdded(MemberAddRequest request) {
    try {
      get("add a member", leader().running().engine().memberAdd(request));
      return true;
    } catch (IllegalStateException e) {
      if (e.getCause() instanceof EtcdErrorException refusal
          && refusal.error() == EtcdError.UNHEALTHY) {
        return false;
      }
      throw e;
    }
  }

  /**
   * Starts a member that a client has already added to the cluster. Returns without waiting for the
   * member to follow the leader.
   *
   * @param peerUrl the peer URL with which the client added the member
   * @throws IllegalStateException if no such member was added, or if it was started already
   */
  public synchronized CompanionMember join(
      String peerUrl, Consumer<CompanionMemberOptions> description) {
    var options = new CompanionMemberOptions().peerUrl(peerUrl);
    description.accept(options);
    var list =
        get(
                "list the members",
                leader()
                    .running()
                    .engine()
                    .memberList(MemberListRequest.newBuilder().setLinearizable(true).build()))
            .getMembersList();
    var own =
        list.stream()
            .filter(member -> member.getPeerURLsList().contains(peerUrl))
            .findAny()
            .orElseThrow(
                () ->
                    new IllegalStateException(
                        "no member has the peer URL " + peerUrl + ": add it first"));
    if (members.stream().anyMatch(member -> member.id() == own.getID())) {
      throw new IllegalStateException("the member of " + peerUrl + " was started already");
    }
    var member = newMember(own.getID(), MemberFactory.joining(own.getID(), list), options);
    members.add(member);
    member.start();
    return member;
  }

  /**
   * Writes the latest events of the cluster, up to 5000 lines, to a file. Events are starts, stops,
   * faults and changes of the leader.
   */
  public void writeLog(Path file) throws IOException {
    eventLog.writeTo(file);
  }

  ClusterEventLog eventLog() {
    return eventLog;
  }

  LinkFaults faults() {
    return resources.faults();
  }

  /**
   * Transfers leadership to any other voter that is running and neither paused nor isolated, if
   * there is one.
   */
  void handOver(CompanionMember leader) {
    members.stream()
        .filter(member -> member != leader && member.shouldTakePart() && !member.isLearner())
        .findAny()
        .ifPresent(
            heir -> {
              var request = MoveLeaderRequest.newBuilder().setTargetID(heir.id()).build();
              get("hand over to " + heir, leader.running().engine().moveLeader(request));
            });
  }

  private static <T> T get(String what, CompletableFuture<T> answer) {
    try {
      return answer.orTimeout(DEFAULT_TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    } catch (CompletionException e) {
      var cause = e.getCause() == null ? e : e.getCause();
      throw new IllegalStateException("cannot " + what + ": " + cause.getMessage(), cause);
    }
  }

  private void await(String what, Duration atMost, BooleanSupplier condition) {
    long end = System.nanoTime() + atMost.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - end > 0) {
        var standing = members.stream().map(CompanionMember::describeState).toList();
        throw new IllegalStateException("no " + what + " within " + atMost + ": " + standing);
      }
      try {
        TimeUnit.MILLISECONDS.sleep(5);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted while waiting for " + what, e);
      }
    }
  }

  /** Stops all members immediately and releases all threads, ports and files. */
  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      members.parallelStream().forEach(CompanionMember::close);
      resources.close();
    }
  }

  @Override
  public String toString() {
    return "companion cluster " + members;
  }
}
