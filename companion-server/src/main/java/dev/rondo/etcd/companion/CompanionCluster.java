package dev.rondo.etcd.companion;

import dev.rondo.etcd.companion.activity.CallRecording;
import dev.rondo.etcd.companion.activity.ClusterEvent;
import dev.rondo.etcd.companion.auth.Caller;
import dev.rondo.etcd.companion.consensus.Configuration;
import dev.rondo.etcd.companion.consensus.ratis.RatisLogs;
import dev.rondo.etcd.companion.console.ConsoleServer;
import dev.rondo.etcd.companion.data.Disk;
import dev.rondo.etcd.companion.engine.Engine;
import dev.rondo.etcd.companion.error.EtcdError;
import dev.rondo.etcd.companion.error.EtcdErrorException;
import dev.rondo.etcd.companion.recording.CallRecorder;
import dev.rondo.etcd.companion.rpc.MemberServer;
import dev.rondo.etcd.companion.text.UnitText;
import dev.rondo.etcd.wire.Member;
import dev.rondo.etcd.wire.MemberAddRequest;
import dev.rondo.etcd.wire.MemberListRequest;
import dev.rondo.etcd.wire.MoveLeaderRequest;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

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
 * <p>The cluster keeps its data in memory until it is closed, and beyond that in a {@linkplain
 * CompanionClusterBuilder#dataDir data directory}. A killed member has its data again after a
 * restart. {@link #close} stops all members and releases all threads, ports and files. This class
 * is for tests, development and demos; use etcd in production. It is thread-safe.
 *
 * <p>Responses are the same as those of etcd 3.5. One known difference: a member that is added as a
 * voter counts towards the quorum only after it has started and caught up.
 */
public final class CompanionCluster implements AutoCloseable {
  /** The etcd version that members report. */
  public static final String ETCD_VERSION = Engine.VERSION;

  static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

  private final CompanionSettings settings;
  private final ClusterEventLog eventLog = new ClusterEventLog(Clock.systemUTC());
  private final ClusterResources resources = new ClusterResources();
  private final CallRecorder recorder = new CallRecorder();
  private final ClusterRepair repair = new ClusterRepair(this);
  private final FailureMonitor failures;
  private final MemberFactory memberFactory;
  private final List<CompanionMember> members = new CopyOnWriteArrayList<>();
  private volatile @Nullable ConsoleServer consoleServer;
  private volatile @Nullable ClusterFront front;
  private boolean closed; // guarded by this

  private CompanionCluster(CompanionSettings settings) {
    this.settings = settings;
    this.failures = new FailureMonitor(settings.dataDir());
    this.memberFactory = new MemberFactory(settings, resources, failures);
  }

  /** Returns a builder for a cluster with one member. */
  public static CompanionClusterBuilder builder() {
    return new CompanionClusterBuilder();
  }

  static CompanionCluster start(CompanionSettings settings, Function<Path, Disk> disks) {
    RatisLogs.quiet();
    try {
      NeededLibraries.requireUnsafe();
      NeededLibraries.tryNetty();
      return startOrClose(new CompanionCluster(settings), disks);
    } catch (RuntimeException | LinkageError e) {
      var explained = NeededLibraries.explain(e);
      if (explained.isPresent()) {
        throw explained.get();
      }
      throw e;
    }
  }

  private static CompanionCluster startOrClose(
      CompanionCluster cluster, Function<Path, Disk> disks) {
    try {
      cluster.startMembers(cluster.memberFactory.open(disks));
      cluster.awaitReady(DEFAULT_TIMEOUT);
      cluster.addUsers();
      cluster.startConsole();
      cluster.startBackgroundTasks();
      return cluster;
    } catch (RuntimeException | OutOfMemoryError | LinkageError e) {
      cluster.close();
      if (FailureMonitor.isOutOfMemory(e)) {
        throw cluster.failures.explain(e);
      }
      throw e;
    }
  }

  /** Starts all members, and then one election: with several candidates, it could fail. */
  private void startMembers(SortedMap<Integer, Member> initial) {
    var configuration = InitialMembers.configuration(initial.values());
    settings.checkOptions(Math.max(settings.members(), initial.lastKey() + 1));
    checkAddresses(initial.keySet());
    initial.forEach(
        (number, member) ->
            members.add(newMember(member, configuration, settings.options(number))));
    startFront(); // a port that is in use must fail the start before a member has run
    members.parallelStream().forEach(CompanionMember::start);
    members.stream()
        .filter(member -> !member.isLearner())
        .findFirst()
        .flatMap(CompanionMember::engine)
        .ifPresent(Engine::campaign);
  }

  private void checkAddresses(Set<Integer> numbers) {
    var addresses = new ListenAddresses();
    for (int number : numbers) {
      for (var url : settings.options(number).listenUrls(settings.tls() != null)) {
        addresses.add(url.resolve().address());
      }
    }
    var wanted = settings.front();
    if (wanted != null) {
      addresses.add(settings.frontUrl(wanted.port()).resolve().address());
    }
    var console = settings.console();
    if (console != null) {
      addresses.addConsole(console.port());
    }
  }

  private void startFront() {
    var wanted = settings.front();
    if (wanted != null) {
      front =
          ClusterFront.start(
              wanted.kind(), settings.frontUrl(wanted.port()), members, loops().next());
    }
  }

  private void addUsers() {
    settings
        .users()
        .command()
        .ifPresent(
            command -> {
              get(
                  "add the users",
                  awaitLeader().running().engine().auth().administer(command, Caller.SERVER));
              // A member that is behind would still serve serializable reads without a login.
              members.forEach(member -> get("add the users", member.running().engine().catchUp()));
            });
  }

  private void startConsole() {
    var console = settings.console();
    if (console != null) {
      consoleServer =
          ConsoleServer.start(
              console, new ClusterControl(this), loops().next(), resources.consoleActions());
    }
  }

  private void startBackgroundTasks() {
    failures.start(resources::hasDeadLoop, settings.failureListener(), this::closeAfterFailure);
    var compaction = settings.autoCompaction();
    if (compaction != null) {
      compaction.start(
          resources.scheduler(), () -> currentLeader().flatMap(CompanionMember::engine));
    }
  }

  /** Cuts off clients first, because closing may get stuck. Can be repeated. */
  private void closeAfterFailure() {
    for (var member : members) {
      member.cutOffClients();
    }
    close();
  }

  private CompanionMember newMember(
      Member listed, Configuration initial, CompanionMemberOptions options) {
    long id = listed.getID();
    var name = options.nameOr(listed.getName());
    var tls = settings.tls();
    if (tls == null && options.identity() != null) {
      throw new IllegalStateException(
          name + " has a certificate, but the cluster has no TLS; call tls() on the builder");
    }
    var urls = options.listenUrls(tls != null);
    if (tls == null && urls.stream().anyMatch(ListenUrl::hasTls)) {
      throw new IllegalStateException(
          name + " has an https URL, but the cluster has no TLS; call tls() on the builder");
    }
    var server =
        new MemberServer(
            urls.stream().map(ListenUrl::resolve).toList(),
            Optional.ofNullable(tls).map(common -> common.of(name, options.identity())),
            options.allowedOrigins(),
            loops(),
            Runnable::run);
    resources.faults().add(id);
    return new CompanionMember(
        this,
        memberFactory,
        id,
        name,
        listed.getPeerURLs(0),
        MemberUrls.of(urls, server.ports(), options.advertised()),
        initial,
        server);
  }

  /**
   * Returns the {@linkplain CompanionMember#endpoint client URL} of each member, in the order in
   * which they joined.
   */
  public List<String> endpoints() {
    return members.stream().map(CompanionMember::endpoint).toList();
  }

  /**
   * Returns the one URL at which the {@linkplain CompanionClusterBuilder#front front} offers all
   * members, if there is a front. Clients use it in place of the {@link #endpoints}.
   */
  public Optional<String> frontEndpoint() {
    return Optional.ofNullable(front).map(ClusterFront::endpoint);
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
    await("the cluster to become ready", atMost, this::isReady);
  }

  private boolean isReady() {
    var leader = currentLeader();
    return leader.isPresent()
        && members.stream()
            .filter(CompanionMember::shouldTakePart)
            .allMatch(member -> member.follows(leader.get().id()));
  }

  /**
   * Ends all faults: resumes, heals and restarts the members, and waits until the cluster is ready.
   * Members that a client has removed stay down.
   *
   * @throws IllegalStateException if the cluster does not get ready
   */
  public void repair() {
    repair.run();
  }

  /**
   * Returns the current leader.
   *
   * @throws IllegalStateException if there is none; {@link #awaitLeader} waits for one
   */
  public CompanionMember leader() {
    return currentLeader()
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "the cluster has no leader at this moment; use awaitLeader() to wait"));
  }

  /** A disconnected leader may not have noticed its successor yet, so the highest term wins. */
  Optional<CompanionMember> currentLeader() {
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
    await("a leader", DEFAULT_TIMEOUT, () -> currentLeader().isPresent());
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
    eventLog.note(target.name(), "was asked to become the leader");
    if (!target.isLeader()) {
      var request = MoveLeaderRequest.newBuilder().setTargetID(target.id()).build();
      get("move the leadership to " + target, leader().running().engine().moveLeader(request));
    }
    await(target + " to become the leader", DEFAULT_TIMEOUT, target::isLeader);
  }

  /** Returns the link from one member to another, both numbered from 0. */
  public CompanionLink link(int from, int to) {
    return link(member(from), member(to));
  }

  /** Returns the link from one member to another. */
  public CompanionLink link(CompanionMember from, CompanionMember to) {
    if (from == to) {
      throw new IllegalArgumentException(
          from + " has no link to itself; pass two different members");
    }
    return new MemberLink(resources.faults(), eventLog, from, to);
  }

  /** Adds a voting member and starts it. Returns when it has caught up and votes. */
  public CompanionMember addMember() {
    var added = add(false);
    await(
        added + " to become a voting member",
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
    await(added + " to join as a learner", DEFAULT_TIMEOUT, () -> added.follows(leader().id()));
    return added;
  }

  private CompanionMember add(boolean isLearner) {
    var peerUrl = new CompanionMemberOptions().peerUrl(nextNumber());
    var request = MemberAddRequest.newBuilder().addPeerURLs(peerUrl).setIsLearner(isLearner);
    await("the cluster to accept a new member", DEFAULT_TIMEOUT, () -> isAdded(request.build()));
    return join(peerUrl, options -> {});
  }

  /** Returns the number for a new member's default name. Restored members may leave gaps. */
  private int nextNumber() {
    var taken = members.stream().map(CompanionMember::peerUrl).toList();
    int number = members.size();
    while (taken.contains(new CompanionMemberOptions().peerUrl(number))) {
      number++;
    }
    return number;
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
    var list = memberList();
    var own =
        list.stream()
            .filter(member -> member.getPeerURLsList().contains(peerUrl))
            .findAny()
            .orElseThrow(
                () ->
                    new IllegalStateException(
                        "no member has the peer URL "
                            + peerUrl
                            + "; add the member with an etcd client before you call join()"));
    if (members.stream().anyMatch(member -> member.id() == own.getID())) {
      throw new IllegalStateException(
          "the member with the peer URL " + peerUrl + " has already been started");
    }
    int number = nextNumber();
    var listed =
        Member.newBuilder()
            .setID(own.getID())
            .setName(options.name(number))
            .addPeerURLs(options.peerUrl(number));
    var member = newMember(listed.build(), MemberFactory.joining(own.getID(), list), options);
    members.add(member);
    member.start();
    return member;
  }

  /**
   * Makes all members forget the tokens of all logins so far, so that clients must log in again.
   * Watches that are running go on.
   */
  public void forgetTokens() {
    eventLog.note("cluster", "invalidated all authentication tokens");
    var engines = members.stream().flatMap(member -> member.engine().stream()).toList();
    long index = engines.stream().mapToLong(Engine::committedIndex).max().orElse(0);
    memberFactory.forgetTokens(index);
    engines.forEach(engine -> engine.auth().forgetTokens(index));
  }

  /** Asks the leader for the members, with all changes that are committed. */
  List<Member> memberList() {
    var request = MemberListRequest.newBuilder().setLinearizable(true).build();
    return get("list the members", leader().running().engine().memberList(request))
        .getMembersList();
  }

  /**
   * Writes the latest events of the cluster, up to 5000 lines, to a file. Events are starts, stops,
   * faults and changes of the leader.
   */
  public void writeLog(Path file) throws IOException {
    eventLog.writeTo(file);
  }

  /** Returns the latest 5000 starts, faults and elections of members, oldest first. */
  public List<ClusterEvent> events() {
    return eventLog.events();
  }

  /** Starts to record the calls of clients. Several recordings may be open at a time. */
  public CallRecording recordCalls() {
    return recorder.open();
  }

  /**
   * Returns the URL of the {@linkplain CompanionClusterBuilder#console console} if there is one,
   * such as {@code http://127.0.0.1:2378}. For the page's buttons, append {@code /#token=} and the
   * token.
   */
  public Optional<String> consoleUrl() {
    return Optional.ofNullable(consoleServer).map(ConsoleServer::url);
  }

  CallRecorder recorder() {
    return recorder;
  }

  ClusterEventLog eventLog() {
    return eventLog;
  }

  EventLoopGroup loops() {
    return resources.loops();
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
              get(
                  "transfer the leadership to " + heir,
                  leader.running().engine().moveLeader(request));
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

  void await(String what, Duration atMost, BooleanSupplier condition) {
    long end = System.nanoTime() + atMost.toNanos();
    while (!condition.getAsBoolean()) {
      failures.check();
      if (System.nanoTime() - end > 0) {
        var standing = members.stream().map(CompanionMember::describeState).toList();
        throw new IllegalStateException(
            "timed out after %s while waiting for %s; member states: %s"
                .formatted(UnitText.duration(atMost), what, standing));
      }
      try {
        TimeUnit.MILLISECONDS.sleep(5);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted while waiting for " + what, e);
      }
    }
  }

  /**
   * Stops all members immediately and releases all threads, ports and files.
   *
   * @throws IllegalStateException if a member cannot be stopped within 30 seconds, as may happen
   *     after the heap was full
   */
  @Override
  public synchronized void close() {
    if (!closed) {
      failures.close();
      var closing = new ParallelClose(members);
      closed = true; // not earlier, as there may be no memory to start with
      try (resources;
          memberFactory) {
        if (consoleServer != null) {
          consoleServer.close();
        }
        if (front != null) {
          front.listener().close();
        }
        closing.await(DEFAULT_TIMEOUT);
      }
    }
  }

  @Override
  public String toString() {
    return "companion cluster " + members;
  }
}
