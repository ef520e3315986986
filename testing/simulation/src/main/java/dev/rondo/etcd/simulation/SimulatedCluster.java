package dev.rondo.etcd.simulation;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.simulation.loop.EventLoop;
import dev.rondo.etcd.simulation.member.ClusterSetup;
import dev.rondo.etcd.simulation.member.ConsensusModel;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.simulation.member.StoreHistory;
import dev.rondo.etcd.simulation.network.Addressing;
import dev.rondo.etcd.wire.AuthenticateRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Members of etcd and their clients, in one thread and on simulated time. The same seed gives the
 * same history. Time passes only while the test waits: here, or in a blocking call of a client.
 *
 * <pre>{@code
 * try (SimulatedCluster cluster = new SimulatedCluster(1)) {
 *   KvClient kv = KvClient.over(cluster.connect());
 *   cluster.leader().freeze();
 *   Duration took = cluster.time(() -> kv.get("key"));
 * }
 * }</pre>
 */
public final class SimulatedCluster implements AutoCloseable {
  /** Longer than anything that a test waits for. */
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  private final EventLoop loop;
  private final ConsensusModel consensus;
  private final List<Connection> connections = new ArrayList<>();
  private int processes;

  /** Starts three members that have a leader, and report a recent version of etcd. */
  public SimulatedCluster(long seed) {
    this(new EventLoop(seed), "3.6.5");
  }

  /** Starts three members that have a leader. The version changes only what members report. */
  public SimulatedCluster(EventLoop loop, String version) {
    this(loop, ClusterSetup.of(version));
  }

  /** Starts a cluster that has a leader. */
  public SimulatedCluster(EventLoop loop, ClusterSetup setup) {
    this.loop = loop;
    this.consensus = new ConsensusModel(loop, setup);
  }

  public EventLoop loop() {
    return loop;
  }

  /** Returns the log and the leases, for elections, compactions and restores. */
  public ConsensusModel consensus() {
    return consensus;
  }

  public List<SimulatedMember> members() {
    return consensus.members();
  }

  /** Returns the leader, and waits for an election if there is none. */
  public SimulatedMember leader() {
    runUntil("a member leads", () -> consensus.leader().isPresent());
    return consensus.leader().orElseThrow();
  }

  /** Returns the members that do not lead. */
  public List<SimulatedMember> followers() {
    SimulatedMember leader = leader();
    return members().stream().filter(member -> !member.equals(leader)).toList();
  }

  /**
   * Returns a list to which each login adds its member. Replaces earlier listeners for requests.
   */
  public List<SimulatedMember> recordLogins() {
    List<SimulatedMember> logins = new ArrayList<>();
    for (SimulatedMember member : members()) {
      member
          .load()
          .onRequest(
              request -> {
                if (request instanceof AuthenticateRequest) {
                  logins.add(member);
                }
              });
    }
    return logins;
  }

  /** Returns what was really committed. */
  public StoreHistory history() {
    return consensus.history();
  }

  /** Returns a process for one connection, whose network and threads can have faults. */
  public SimulatedProcess newProcess() {
    return newProcess(Addressing.ENDPOINTS);
  }

  /** Returns a process that reaches the members through a front of its own. */
  public SimulatedProcess newProcess(Addressing front) {
    return new SimulatedProcess(loop, "p" + ++processes, members(), front);
  }

  /**
   * Returns a connection with the default settings; see {@link #connect(SimulatedProcess,
   * ConnectionBuilder)}.
   */
  public Connection connect() {
    return connect(newProcess(), Connection.builder());
  }

  /**
   * Returns a connection that has reached all members, and is closed with this cluster. While one
   * is down, use {@link SimulatedProcess#connect}.
   */
  public Connection connect(SimulatedProcess process, ConnectionBuilder<Connection> builder) {
    Connection connection = process.connect(builder);
    connections.add(connection);
    runUntil(
        "all endpoints are connected",
        () ->
            connection.endpoints().stream()
                .allMatch(endpoint -> endpoint.state() == EndpointStatus.State.CONNECTED));
    return connection;
  }

  /** Replaces the store of all members with the backup, and lets five seconds pass. */
  public void restore(ConsensusModel.Backup backup) {
    consensus.restore(backup);
    members().forEach(SimulatedMember::heal);
    advance(Duration.ofSeconds(5));
  }

  /** Returns the time since the start. */
  public Duration now() {
    return Duration.ofNanos(loop.now());
  }

  /** Lets time pass. */
  public void advance(Duration time) {
    loop.runUntil(() -> false, time);
  }

  /** Lets time pass until the condition holds, and returns how long that took. */
  public Duration runUntil(String what, BooleanSupplier condition) {
    return time(
        () -> {
          if (!loop.runUntil(condition, PATIENCE)) {
            throw new AssertionError(
                "never true: "
                    + what
                    + "\nThe last events:\n"
                    + String.join("\n", loop.trace().last(20)));
          }
        });
  }

  /** Lets time pass until {@code future} is done, and returns its result as {@code join} does. */
  public <T> T await(CompletableFuture<T> future) {
    runUntil("a future is done", future::isDone);
    return future.join();
  }

  /** Returns how much time passes while {@code code} blocks. */
  public Duration time(Runnable code) {
    long start = loop.now();
    code.run();
    return Duration.ofNanos(loop.now() - start);
  }

  @Override
  public void close() {
    connections.forEach(Connection::close);
  }
}
