package dev.rondo.etcd.integration.rig;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.Tls;
import dev.rondo.etcd.balancer.endpoint.ConnectionEvent;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.integration.AllConnected;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.Closing;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdClusterBuilder;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.fault.ActiveFault;
import dev.rondo.etcd.testing.fault.Fault;
import dev.rondo.etcd.testing.fault.MemberRole;
import dev.rondo.etcd.testing.timing.Figure;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of three members, and the clients, loads and faults of one test. It ends all of them.
 *
 * <p>A class that is {@link WithFaultRig} has a field {@code @Parameter @AutoClose FaultRig rig}.
 * With {@code @AutoClose("reset")}, tests that ask for the same traits share their cluster.
 */
public final class FaultRig implements AutoCloseable {
  private final EtcdBackend backend;
  private final List<ConnectionEvent> events = new CopyOnWriteArrayList<>();
  private final List<Etcd> clients = new ArrayList<>();
  private final List<ActiveFault> faults = new CopyOnWriteArrayList<>();
  private final Deque<Runnable> ofTest = new ArrayDeque<>(); // closings, the newest first
  private final Deque<Runnable> ofCluster = new ArrayDeque<>();
  private @Nullable Set<ClusterTrait> traits; // null unless the next test may have the cluster
  private EtcdCluster cluster;
  private int prefixes;

  public FaultRig(EtcdBackend backend) {
    this.backend = backend;
  }

  static Stream<FaultRig> all() {
    return EtcdBackend.all().stream().map(FaultRig::new);
  }

  /** Returns a healthy cluster: that of the previous test if it has these traits. */
  public EtcdCluster start(ClusterTrait... wanted) {
    Set<ClusterTrait> set = Set.of(wanted);
    if (set.equals(traits)) {
      traits = null; // a cluster that does not recover fails only one test
      cluster.awaitHealthy(PATIENCE);
      cluster.members().forEach(EtcdMember::awaitApplied);
    } else {
      close();
      EtcdClusterBuilder builder = members();
      set.forEach(trait -> configure(builder, trait));
      launch(builder);
      if (set.contains(ClusterTrait.LEARNER)) {
        addLearner(connect());
      }
    }
    traits = set;
    return cluster;
  }

  /** Starts a cluster that no later test gets. */
  public EtcdCluster start(EtcdClusterBuilder builder) {
    close();
    return launch(builder);
  }

  private EtcdCluster launch(EtcdClusterBuilder builder) {
    cluster = builder.start();
    ofCluster.push(cluster::close);
    return cluster;
  }

  /** Returns a builder of three members that can have these faults. */
  public EtcdClusterBuilder members(Fault... possible) {
    return Fault.cluster(backend, possible);
  }

  private void configure(EtcdClusterBuilder builder, ClusterTrait trait) {
    switch (trait) {
      case PROXIED -> builder.proxied();
      case PARTITIONABLE -> {
        requireAmong(EtcdBackend.partitionable());
        builder.partitionable();
      }
      case TLS -> {
        Certificates certificates = Certificates.create();
        ofCluster.push(certificates::close);
        builder.tls(certificates);
      }
      case QUICK_ELECTIONS -> builder.heartbeat(ofMillis(50)).electionTimeout(ofMillis(400));
      case LEARNER -> {
        requireAmong(EtcdBackend.real());
        builder.electionTimeout(ofSeconds(3));
      }
    }
  }

  /** Lets a learner join, and returns it once it is ready. */
  public EtcdMember addLearner(Etcd administrator) {
    String peerUrl = cluster.newPeerUrl();
    administrator.cluster().addLearner(URI.create(peerUrl));
    EtcdMember learner = cluster.join("learner", peerUrl);
    learner.awaitReady();
    return learner;
  }

  /** Skips the test on all other back ends. */
  public void requireAmong(List<EtcdBackend> backends) {
    assumeTrue(backends.stream().map(Object::toString).anyMatch(toString()::equals));
  }

  public EtcdBackend backend() {
    return backend;
  }

  public EtcdCluster cluster() {
    return cluster;
  }

  public EtcdMember leader() {
    return MemberRole.LEADER.in(cluster);
  }

  public EtcdMember follower() {
    return MemberRole.FOLLOWER.in(cluster);
  }

  /** Returns all members but one. */
  public EtcdMember[] others(EtcdMember member) {
    return cluster.members().stream().filter(other -> other != member).toArray(EtcdMember[]::new);
  }

  /** Returns the client URLs of these members. */
  public static List<String> endpoints(EtcdMember... members) {
    return Stream.of(members).map(EtcdMember::endpoint).toList();
  }

  /** Returns a client that has connected to these members, or to all if none is given. */
  public Etcd connect(EtcdMember... members) {
    return connect(builder -> {}, members);
  }

  public Etcd connect(PickPolicy policy, EtcdMember... members) {
    return connect(builder -> builder.policy(policy), members);
  }

  public Etcd connect(Consumer<ConnectionBuilder<Etcd>> settings, EtcdMember... members) {
    var builder = Etcd.builder().listener(events::add);
    builder.endpoints(members.length == 0 ? cluster.endpoints() : endpoints(members));
    cluster.certificates().ifPresent(own -> builder.tls(Tls.builder().trust(own.ca()).build()));
    settings.accept(builder);
    Etcd client = builder.build();
    afterTest(client::close);
    clients.add(client);
    awaitConnected(client);
    return client;
  }

  /** Waits until a client is connected to all of its endpoints. */
  public static void awaitConnected(Etcd client) {
    await().until(() -> AllConnected.of(client.connection()));
  }

  /** Replaces the endpoints of a client, and waits until it has connected to them. */
  public static void reconnect(Etcd client, EtcdMember... members) {
    client.connection().replaceEndpoints(endpoints(members));
    awaitConnected(client);
  }

  /** Returns the clients of this test. */
  public List<Etcd> clients() {
    return clients;
  }

  /** Returns the events of all clients of this test. */
  public List<ConnectionEvent> events() {
    return events;
  }

  /** Returns a prefix that no key in the cluster has. */
  public String newPrefix() {
    return "test-" + ++prefixes + "/";
  }

  /** Starts a load on keys of its own. */
  public BackgroundLoad load(KvClient kv, CallerMix mix) {
    BackgroundLoad load = BackgroundLoad.start(kv, newPrefix(), mix);
    afterTest(load::close);
    return load;
  }

  /** Begins a fault of these members, which ends with the test at the latest. */
  public ActiveFault begin(Fault fault, EtcdMember... members) {
    List<ActiveFault> begun = new ArrayList<>();
    for (EtcdMember member : members) {
      ActiveFault active = fault.begin(cluster, member);
      begun.add(active);
      faults.add(active);
    }
    return () -> begun.stream().filter(faults::remove).forEach(ActiveFault::close);
  }

  /** Runs {@code action} while these members have a fault. */
  public void during(Fault fault, List<EtcdMember> members, Runnable action) {
    try (var unused = begin(fault, members.toArray(EtcdMember[]::new))) {
      action.run();
    }
  }

  /** Waits until an isolated member has noticed that it has no leader. */
  public static void awaitNoLeaderAt(EtcdMember member) {
    await().until(() -> member.status().getLeader() == 0);
  }

  /** Returns a goal whose name begins with the back end. */
  public Figure figure(String name, Duration goal) {
    return new Figure(backend + ", " + name, goal);
  }

  /** Runs {@code closing} after the test, before all that was added earlier. */
  public void afterTest(Runnable closing) {
    ofTest.push(closing);
  }

  /** Ends the faults of a test, and then all else but the cluster. */
  public void reset() {
    faults.forEach(fault -> ofTest.push(fault::close));
    faults.clear();
    clients.clear();
    ofTest.add(events::clear);
    runAll(ofTest);
  }

  @Override
  public void close() {
    traits = null;
    Closing.all(List.of(this::reset, () -> runAll(ofCluster)));
  }

  private static void runAll(Deque<Runnable> closings) {
    List<Runnable> all = List.copyOf(closings);
    closings.clear();
    Closing.all(all);
  }

  @Override
  public String toString() {
    return backend.toString();
  }
}
