package dev.rondo.etcd.oneaddress;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.ConnectionBuilder;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.kv.watch.WatchEvent;
import dev.rondo.etcd.lease.KeptLease;
import dev.rondo.etcd.lease.LeaseClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.SimulatedProcess;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.simulation.network.Addressing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** An application with a client for each role, so that none notices a fault for another. */
final class IdleApplication implements AutoCloseable {
  enum Role {
    GET,
    LIST,
    WRITE,
    WATCH
  }

  /** A read of a range, and how many of its requests went to one member. */
  record TracedRead(Duration took, long requests) {}

  private static final Duration INTERVAL = ofMillis(500);
  private static final KeyRange WATCHED = KeyRange.prefix("config/");

  final List<SimulatedProcess> processes = new ArrayList<>();
  final List<Throwable> failures = new ArrayList<>();
  private final SimulatedCluster cluster;
  private final Addressing front;
  private final long phaseNanos;
  private final Supplier<ConnectionBuilder<Connection>> builder;
  private final List<Connection> connections = new ArrayList<>();
  private final Map<Role, Duration> longest = new EnumMap<>(Role.class);
  private final Map<Duration, Duration> listEnds = new TreeMap<>(); // by start
  private final SimulatedProcess listProcess;
  private final KeptLease lease;
  private int events;
  private boolean isClosed;

  /**
   * Starts the clients.
   *
   * @param phase where in each interval it calls, from 0 to 1. A call waits the longer the earlier
   *     in a fault it begins, so groups compare only if their phases are spread evenly
   */
  IdleApplication(
      SimulatedCluster cluster,
      Addressing front,
      Supplier<ConnectionBuilder<Connection>> builder,
      double phase) {
    this.phaseNanos = (long) (phase * INTERVAL.toNanos());
    this.cluster = cluster;
    this.front = front;
    this.builder = builder;
    AsyncKvClient getter = KvClient.over(connect()).async();
    repeat(Role.GET, () -> getter.get("key"));
    AsyncKvClient lister = KvClient.over(connect()).async();
    this.listProcess = processes.get(processes.size() - 1);
    repeat(Role.LIST, () -> lister.get(WATCHED));
    AsyncKvClient writer = KvClient.over(connect()).async().with(call -> call.exactlyOnce(true));
    repeat(Role.WRITE, () -> writer.put("key", "value"));
    var unused =
        KvClient.over(connect()).watch(WATCHED, batch -> batch.events().forEach(this::received));
    this.lease = LeaseClient.over(connect()).keep(ofSeconds(5));
  }

  /** Writes a change that all applications watch. Its value is its time. */
  static void change(SimulatedCluster cluster, KvClient writer) {
    writer.put("config/key", ""); // waits for an election, which is not the fault of the watch
    writer.put("config/time", cluster.now().toString());
  }

  private Connection connect() {
    SimulatedProcess process = cluster.newProcess(front);
    processes.add(process);
    Connection connection = process.connect(builder.get());
    connections.add(connection);
    return connection;
  }

  private void repeat(Role role, Supplier<CompletableFuture<?>> call) {
    SimulatedProcess process = processes.get(processes.size() - 1);
    process.after(untilNextCall(), () -> repeat(process, role, call));
  }

  private void repeat(SimulatedProcess process, Role role, Supplier<CompletableFuture<?>> call) {
    if (isClosed) {
      return;
    }
    Duration start = cluster.now();
    var unused =
        call.get()
            .whenComplete(
                (result, failure) -> {
                  record(role, start);
                  if (failure != null && !isClosed) {
                    failures.add(failure);
                  }
                  process.after(untilNextCall(), () -> repeat(process, role, call));
                });
  }

  private Duration untilNextCall() {
    return INTERVAL.minusNanos(
        Math.floorMod(cluster.loop().now() - phaseNanos, INTERVAL.toNanos()));
  }

  private void received(WatchEvent event) {
    if (event instanceof WatchEvent.Put put && put.kv().key().utf8().equals("config/time")) {
      events++;
      record(Role.WATCH, Duration.parse(put.kv().value().utf8()));
    }
  }

  private void record(Role role, Duration start) {
    if (role == Role.LIST) {
      listEnds.put(start, cluster.now());
    }
    longest.merge(role, cluster.now().minus(start), (a, b) -> Collections.max(List.of(a, b)));
  }

  /** Returns the longest wait of a role since the last {@link #forget}. */
  Duration longest(Role role) {
    return longest.getOrDefault(role, Duration.ZERO);
  }

  /**
   * Returns the reads of the range since the last {@link #forget}. It counts their requests in the
   * trace, because a frozen member sees none.
   */
  List<TracedRead> rangeReads(SimulatedMember member) {
    String call = " " + listProcess.link(member) + " Range#";
    NavigableSet<Duration> sent = new TreeSet<>();
    for (String line : cluster.loop().trace().linesOf(listProcess.link(member))) {
      if (line.contains(call) && line.contains("range_end")) {
        sent.add(Duration.parse("PT" + line.substring(0, line.indexOf(call)).strip() + "S"));
      }
    }
    List<TracedRead> reads = new ArrayList<>();
    listEnds.forEach(
        (start, end) -> {
          int requests = sent.subSet(start.minusMillis(1), end).size(); // the trace rounds times
          reads.add(new TracedRead(end.minus(start), requests));
        });
    return reads;
  }

  void forget() {
    longest.clear();
    listEnds.clear();
  }

  int events() {
    return events;
  }

  boolean hasLease() {
    return cluster.consensus().hasLease(lease.id().value());
  }

  @Override
  public void close() {
    isClosed = true;
    connections.forEach(Connection::close);
  }
}
