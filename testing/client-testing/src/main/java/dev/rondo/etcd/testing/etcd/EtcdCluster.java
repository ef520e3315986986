package dev.rondo.etcd.testing.etcd;

import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.Closing;
import dev.rondo.etcd.testing.Polling;
import dev.rondo.etcd.testing.ShutdownHook;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.TemporaryFolder;
import dev.rondo.etcd.wire.StatusResponse;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A running etcd cluster whose members can be killed, frozen, slowed down and isolated.
 *
 * <p>{@link #close} ends all members and deletes their data. Thread-safe.
 */
public final class EtcdCluster implements AutoCloseable {
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

  private final ClusterSettings settings;
  private final TemporaryFolder folder;
  private final StatusProbe probe;
  private final ClusterRunner runner;
  private final @Nullable PeerNetwork network; // null unless it is needed to make links fail
  private final List<EtcdMember> members = new CopyOnWriteArrayList<>();
  private final Map<String, MemberAddress> freeAddresses =
      new HashMap<>(); // by peer URL, guarded by this
  private boolean closed; // guarded by this

  EtcdCluster(ClusterSettings settings) {
    this.settings = settings;
    this.probe = new StatusProbe(settings.certificates());
    this.folder = TemporaryFolder.create("etcd");
    this.runner = settings.launcher().cluster(settings.plan(folder.path()));
    this.network = settings.partitionable() && !runner.breaksLinks() ? PeerNetwork.create() : null;
    ShutdownHook.close(this);
  }

  void start() {
    var seats = new ArrayList<MemberAddress>();
    for (int i = 0; i < settings.members(); i++) {
      seats.add(newAddress(i));
    }
    var initialCluster = new ArrayList<String>();
    for (int i = 0; i < seats.size(); i++) {
      initialCluster.add(memberName(i) + "=" + seats.get(i).peerUrl());
    }
    for (int i = 0; i < seats.size(); i++) {
      members.add(newMember(memberName(i), seats.get(i), String.join(",", initialCluster), false));
    }
    members.forEach(EtcdMember::start);
    awaitHealthy(DEFAULT_TIMEOUT);
  }

  private static String memberName(int index) {
    return "m" + index;
  }

  private MemberAddress newAddress(int index) {
    return network == null ? MemberAddress.onLoopback(settings.host(index)) : network.newAddress();
  }

  private EtcdMember newMember(
      String name, MemberAddress address, String initialCluster, boolean isJoining) {
    int index = members.size();
    var scheme = settings.scheme();
    Optional<TcpProxy> bridge =
        settings.proxied()
            ? Optional.of(
                TcpProxy.between(settings.host(index), address.host(), address.clientPort()))
            : Optional.empty();
    var clientUrl = address.clientUrl(scheme);
    var log = folder.path().resolve(name + ".log");
    var plan =
        new MemberConfig(
            name,
            URI.create(clientUrl),
            bridge.map(way -> scheme + "://" + way.authority()).orElse(clientUrl),
            URI.create(address.peerUrl()),
            settings.certificate(index),
            initialCluster,
            isJoining,
            log,
            address.namespace());
    return new EtcdMember(this, name, scheme, address, runner.member(plan), bridge, log);
  }

  /** Returns the client URLs of all members, in the order in which they joined. */
  public List<String> endpoints() {
    return members.stream().map(EtcdMember::endpoint).toList();
  }

  /** Returns a member by its index, which is also in its name. */
  public EtcdMember member(int index) {
    return members.get(index);
  }

  /**
   * Waits up to 30 seconds for a member to report this ID, and returns it. Other members need not
   * respond.
   */
  public EtcdMember memberWithId(long id) {
    return Polling.find(
        "the member " + Long.toHexString(id),
        DEFAULT_TIMEOUT,
        () ->
            probe.status(wanted(), StatusProbe.POLL_TIMEOUT).entrySet().stream()
                .filter(answer -> answer.getValue().getHeader().getMemberId() == id)
                .findAny()
                .map(Map.Entry::getKey));
  }

  /** Returns all members, in the order in which they joined. */
  public List<EtcdMember> members() {
    return List.copyOf(members);
  }

  /**
   * Waits until all members serve clients and agree on one leader. Members that were killed,
   * stopped or paused are ignored.
   *
   * @throws IllegalStateException after a timeout, or if a member has ended unexpectedly
   */
  public void awaitHealthy(Duration atMost) {
    try {
      // Each look connects to every member.
      Polling.await("healthy cluster", atMost, Duration.ofMillis(100), this::isHealthyOrFailed);
    } catch (ConditionTimeoutException e) {
      throw new IllegalStateException("not healthy after " + atMost + ", see " + folder.path(), e);
    }
    for (var member : wanted()) {
      if (!member.isRunning()) {
        throw new IllegalStateException(member + " has ended, see " + member.log());
      }
    }
  }

  private boolean isHealthyOrFailed() {
    var wanted = wanted();
    if (wanted.stream().anyMatch(member -> !member.isRunning())) {
      return true;
    }
    var answers = probe.status(wanted, StatusProbe.POLL_TIMEOUT);
    var leaders = answers.values().stream().map(StatusResponse::getLeader).distinct().toList();
    return answers.size() == wanted.size()
        && leaders.size() == 1
        && currentLeader(answers).isPresent();
  }

  private List<EtcdMember> wanted() {
    return members.stream().filter(member -> !member.isDown()).toList();
  }

  /**
   * Returns the current leader.
   *
   * @throws IllegalStateException if there is none; {@link #awaitLeader} waits for one
   */
  public EtcdMember leader() {
    // The short timeout comes first, so that a silent follower does not hold the caller up.
    return findLeader(StatusProbe.POLL_TIMEOUT)
        .or(() -> findLeader(StatusProbe.SINGLE_TIMEOUT))
        .orElseThrow(() -> new IllegalStateException("the cluster has no leader"));
  }

  private Optional<EtcdMember> findLeader(Duration timeout) {
    return currentLeader(probe.status(wanted(), timeout));
  }

  /**
   * Returns the member that reports itself as leader; if there are two, the one with the latest
   * term.
   */
  private static Optional<EtcdMember> currentLeader(Map<EtcdMember, StatusResponse> answers) {
    return answers.entrySet().stream()
        .filter(
            answer -> answer.getValue().getLeader() == answer.getValue().getHeader().getMemberId())
        .max(Comparator.comparing(answer -> answer.getValue().getRaftTerm()))
        .map(Map.Entry::getKey);
  }

  /** Waits up to 30 seconds for a leader. */
  public EtcdMember awaitLeader() {
    return Polling.find("a leader", DEFAULT_TIMEOUT, () -> findLeader(StatusProbe.POLL_TIMEOUT));
  }

  /**
   * Waits up to 30 seconds for a leader other than {@code old}, which may still consider itself the
   * leader.
   */
  public EtcdMember awaitLeaderOtherThan(EtcdMember old) {
    return Polling.find(
        "another leader than " + old,
        DEFAULT_TIMEOUT,
        () -> findLeader(StatusProbe.POLL_TIMEOUT).filter(leader -> leader != old));
  }

  /** Returns all followers that were not killed, stopped or paused. */
  public List<EtcdMember> followers() {
    var leader = leader();
    return wanted().stream().filter(member -> member != leader).toList();
  }

  /**
   * Returns the link for messages from one member to another.
   *
   * @throws IllegalStateException if the cluster was not started with {@link
   *     EtcdClusterBuilder#partitionable}
   */
  public PeerLink link(EtcdMember from, EtcdMember to) {
    return network == null
        ? runner.link(from.runner(), to.runner())
        : network.link(from.address(), to.address());
  }

  List<EtcdMember> others(EtcdMember member) {
    return members.stream().filter(other -> other != member).toList();
  }

  /** Returns a peer URL for a later {@link #join}. No process listens there yet. */
  public synchronized String newPeerUrl() {
    var address = newAddress(members.size() + freeAddresses.size());
    freeAddresses.put(address.peerUrl(), address);
    return address.peerUrl();
  }

  /** Returns all members in the format of etcd's flag {@code --initial-cluster}. */
  public String initialCluster() {
    return members.stream()
        .map(member -> member.name() + "=" + member.peerUrl())
        .collect(Collectors.joining(","));
  }

  /** Starts a member that has been added to the cluster with a URL from {@link #newPeerUrl}. */
  public EtcdMember join(String name, String peerUrl) {
    return join(name, peerUrl, initialCluster() + "," + name + "=" + peerUrl);
  }

  /**
   * Starts a member that has been added to the cluster, with its own value for {@code
   * --initial-cluster}. Adds it to {@link #members}, and does not wait until it is ready.
   */
  public synchronized EtcdMember join(String name, String peerUrl, String initialCluster) {
    var address = freeAddresses.remove(peerUrl);
    if (address == null) {
      throw new IllegalArgumentException("peerUrl must come from newPeerUrl(), was " + peerUrl);
    }
    var member = newMember(name, address, initialCluster, true);
    members.add(member);
    member.start();
    return member;
  }

  /**
   * Runs {@code etcdctl} with the direct endpoints of all members that were not killed, stopped or
   * paused, and returns its output.
   *
   * <p>With TLS, it uses the client certificate {@code client} and does not verify the members.
   *
   * @throws IllegalStateException if the command fails, with its error output
   */
  public String etcdctl(String... arguments) {
    return etcdctl(wanted(), arguments);
  }

  String etcdctl(List<EtcdMember> asked, String... arguments) {
    var all = new ArrayList<String>();
    all.add(
        "--endpoints="
            + asked.stream().map(EtcdMember::directEndpoint).collect(Collectors.joining(",")));
    var files = new ArrayList<Path>();
    settings
        .certificates()
        .ifPresent(
            certificates -> {
              var client = certificates.client();
              all.add("--insecure-skip-tls-verify");
              all.add("--cacert=" + certificates.ca());
              all.add("--cert=" + client.certificate());
              all.add("--key=" + client.key());
              files.addAll(List.of(certificates.ca(), client.certificate(), client.key()));
            });
    all.addAll(Arrays.asList(arguments));
    return settings.launcher().etcdctl(all, files);
  }

  /**
   * Uses this user for all later status requests. It must be an administrator: with authentication
   * enabled, newer versions of etcd report their status to no other users.
   */
  public void logIn(String user, String password) {
    probe.logIn(members(), user, password);
  }

  /** Removes a member that has left the cluster from {@link #members}, and ends it. */
  public void retire(EtcdMember member) {
    members.remove(member);
    member.close();
  }

  /** Writes a snapshot that has every acknowledged write, and returns {@code file}. */
  public Path backUp(Path file) {
    EtcdMember member = awaitLeader();
    member.etcdctl("get", "any"); // returns when the member has applied all that is committed
    member.etcdctl("snapshot", "save", file.toString());
    return file;
  }

  /**
   * Restores all members from a snapshot, as operators do: ends them, replaces their data, and
   * starts them with the same addresses. The IDs of the cluster and of its members stay the same,
   * and revisions go back.
   */
  public void restore(Path snapshot, String... moreFlags) {
    restore(snapshot, folder.path().getFileName().toString(), List.of(moreFlags));
  }

  /** As {@link #restore}, but with new IDs for the cluster and its members. */
  public void restoreWithNewIds(Path snapshot) {
    restore(snapshot, "restored", List.of());
  }

  /** Restores all members. etcd derives the IDs from {@code token} and the peer URLs. */
  private void restore(Path snapshot, String token, List<String> moreFlags) {
    members.forEach(EtcdMember::kill);
    for (var member : members) {
      var flags = new ArrayList<>(moreFlags);
      flags.add("--name=" + member.name());
      flags.add("--initial-cluster=" + initialCluster());
      flags.add("--initial-cluster-token=" + token);
      flags.add("--initial-advertise-peer-urls=" + member.peerUrl());
      settings.launcher().restore(folder.path(), member.name(), snapshot, flags);
    }
    members.forEach(EtcdMember::start);
    awaitHealthy(DEFAULT_TIMEOUT);
  }

  /** Returns the CA and its certificates, if clients connect with TLS. */
  public Optional<Certificates> certificates() {
    return settings.certificates();
  }

  /** Returns the executable of the members, if they are local processes of etcd. */
  public Optional<Path> executable() {
    return launcher() instanceof ProcessLauncher local
        ? Optional.of(local.etcd())
        : Optional.empty();
  }

  Launcher launcher() {
    return settings.launcher();
  }

  StatusProbe probe() {
    return probe;
  }

  /** Returns whether the port of a member was already in use. */
  boolean lacksPort() {
    return members.stream().anyMatch(member -> member.hasLogged("address already in use"));
  }

  @Override
  public void close() {
    close(true);
  }

  synchronized void close(boolean deleting) {
    if (closed) {
      return;
    }
    closed = true;
    var closings = new ArrayList<Runnable>();
    members.forEach(member -> closings.add(member::close));
    freeAddresses.values().forEach(address -> closings.add(address::release));
    closings.add(runner::close);
    if (network != null) {
      closings.add(network::close);
    }
    if (deleting) {
      closings.add(folder::close);
    }
    Closing.all(closings);
    ShutdownHook.forget(this);
  }

  @Override
  public String toString() {
    return "cluster " + members;
  }
}
