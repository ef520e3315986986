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
import dev.rondo.etcd.companion.error.FutureFailures;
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
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An etcd-compatible cluster that runs inside this JVM, for tests, development and demos. A test
 * can kill, pause, isolate or slow down each {@linkplain CompanionMember member}. Use etcd itself
 * in production.
 *
 * <pre>{@code
 * try (var cluster = CompanionCluster.builder().members(3).start()) {
 *   var endpoints = cluster.endpoints(); // for any etcd client
 *   cluster.leader().kill();
 *   cluster.awaitLeader();
 * }
 * }</pre>
 *
 * <p>The cluster keeps its data in memory, so the data is lost when the cluster is closed, unless
 * you configure a {@linkplain CompanionClusterBuilder#dataDir data directory}. In both cases, a
 * killed member still has its data when it restarts. {@link #close} stops all members and releases
 * all threads, ports and files.
 *
 * <p>The cluster responds to requests as etcd 3.5 does. One known difference is that a newly added
 * voting member counts towards the quorum only after it has started and caught up.
 *
 * <p>This class is thread-safe.
 *
 * @see CompanionExtension
 */
public final class CompanionCluster implements AutoCloseable {
  /** The etcd version that members report. */
  public static final String ETCD_VERSION = Engine.VERSION;

  static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

  private static final String TIMEOUT_ADVICE =
      ". Check for faults that are still in effect, and for an overloaded machine";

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

  /** Returns a builder with the default settings, which start a cluster with one member. */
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
   * which the members joined the cluster.
   */
  public List<String> endpoints() {
    return members.stream().map(CompanionMember::endpoint).toList();
  }

  /**
   * Returns the URL of the {@linkplain CompanionClusterBuilder#front load balancer in front of the
   * members}, or an empty result if none was configured. To test behind the load balancer, give
   * your client this URL instead of the {@link #endpoints}.
   */
  public Optional<String> frontEndpoint() {
    return Optional.ofNullable(front).map(ClusterFront::endpoint);
  }

  /**
   * Returns the member with the given number. Members are numbered from 0, in the order of {@link
   * #members}.
   */
  public CompanionMember member(int number) {
    return members.get(number);
  }

  /**
   * Returns all members in the order in which they joined the cluster, including members that are
   * down.
   */
  public List<CompanionMember> members() {
    return List.copyOf(members);
  }

  /**
   * Waits until the cluster has a leader and all members follow that leader. Members that are down,
   * paused or isolated are ignored.
   *
   * @throws IllegalStateException if the cluster is not ready within {@code atMost}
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
   * Ends all injected faults, and waits until the cluster is {@linkplain #awaitReady ready}. This
   * method resumes paused members, {@linkplain CompanionMember#heal heals} all members, and
   * restarts members that are down. Members that a client has removed from the cluster stay down.
   *
   * @throws IllegalStateException if the cluster does not become ready
   */
  public void repair() {
    repair.run();
  }

  /**
   * Returns the current leader. A member that is paused or isolated does not count as the leader.
   *
   * @throws IllegalStateException if there is no leader; use {@link #awaitLeader} to wait for one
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
   * Waits up to 30 seconds for a leader that is neither paused nor isolated, and returns that
   * leader.
   *
   * @throws IllegalStateException if there is no such leader after 30 seconds
   */
  public CompanionMember awaitLeader() {
    await("a leader", DEFAULT_TIMEOUT, () -> currentLeader().isPresent());
    return leader();
  }

  /**
   * Transfers the leadership to the member with the given number, and waits until that member is
   * the leader. Members are numbered from 0.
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

  /**
   * Returns the one-way network link between the members with the given numbers, on which you can
   * drop or delay messages. Members are numbered from 0.
   */
  public CompanionLink link(int from, int to) {
    return link(member(from), member(to));
  }

  /**
   * Returns the one-way network link from one member to another, on which you can drop or delay
   * messages.
   */
  public CompanionLink link(CompanionMember from, CompanionMember to) {
    if (from == to) {
      throw new IllegalArgumentException(
          from + " has no link to itself; pass two different members");
    }
    return new MemberLink(resources.faults(), eventLog, from, to);
  }

  /**
   * Adds a voting member to the cluster and starts it. Returns when the new member has caught up
   * and can vote.
   */
  public CompanionMember addMember() {
    var added = add(false);
    await(
        added + " to become a voting member",
        DEFAULT_TIMEOUT,
        () -> added.follows(leader().id()) && !added.isLearner());
    return added;
  }

  /**
   * Adds a learner (a non-voting member) to the cluster and starts it. Returns when the learner
   * follows the leader, which may be before the learner has caught up. Once the learner has caught
   * up, a client can promote it to a voting member.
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
   * Starts a member that an etcd client has already added to the cluster with a {@code MemberAdd}
   * request. Returns without waiting for the new member to follow the leader.
   *
   * @param peerUrl the peer URL with which the client added the member
   * @param description sets the new member's options, such as its name and address
   * @throws IllegalStateException if no member with this peer URL has been added, or if that member
   *     has already been started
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
   * Invalidates all authentication tokens that have been issued so far, on all members, so that
   * clients must authenticate again. Watches that are already running continue.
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
   * Writes the last 5000 lines of the cluster's event log to a file. The log shows when members
   * started and stopped, which faults were injected, and when the leader changed.
   */
  public void writeLog(Path file) throws IOException {
    eventLog.writeTo(file);
  }

  /**
   * Returns the last 5000 events, oldest first. The events show when members started and stopped,
   * which faults were injected into members, and when the leader changed.
   */
  public List<ClusterEvent> events() {
    return eventLog.events();
  }

  /**
   * Starts recording the calls that clients send to the members, until you close the returned
   * recording. Several recordings may be open at the same time.
   */
  public CallRecording recordCalls() {
    return recorder.open();
  }

  /**
   * Returns the URL of the {@linkplain CompanionClusterBuilder#console console}, such as {@code
   * http://127.0.0.1:2378}, or an empty result if no console was configured. To use the page's
   * buttons, which inject faults, append {@code /#token=} and the console token to the URL.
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
      var cause = FutureFailures.cause(e);
      var reason =
          cause instanceof TimeoutException
              ? "no response within " + UnitText.duration(DEFAULT_TIMEOUT) + TIMEOUT_ADVICE
              : cause.getMessage();
      throw new IllegalStateException("cannot " + what + ": " + reason, cause);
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
                    .formatted(UnitText.duration(atMost), what, standing)
                + TIMEOUT_ADVICE);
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
   * @throws IllegalStateException if a member cannot be stopped within 30 seconds, which can happen
   *     after the JVM has run out of memory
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
