package dev.rondo.etcd.benchmarks.shortfaults;

import dev.rondo.etcd.benchmarks.faults.CallPace;
import dev.rondo.etcd.benchmarks.faults.TimedCall;
import dev.rondo.etcd.benchmarks.faults.TimedCall.CalledOperation;
import dev.rondo.etcd.benchmarks.setup.RemoteGroup;
import dev.rondo.etcd.testing.dns.DnsRecords;
import dev.rondo.etcd.testing.dns.DnsServer;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** The scenarios in which clients make calls while packets are lost. */
final class NetworkScenarios {
  private static final Duration FIRST_SECOND = Duration.ofSeconds(1);
  private static final String FAILED_PUTS = "Failed puts";

  private final EtcdCluster cluster;
  private final SandboxNetwork network;
  private final List<Entrant> entrants;

  NetworkScenarios(EtcdCluster cluster, SandboxNetwork network, List<Entrant> entrants) {
    this.cluster = cluster;
    this.network = network;
    this.entrants = entrants;
  }

  void outage(Duration length) throws IOException, InterruptedException {
    startCalls(cluster.endpoints(), 1, 10);
    long start = interrupt(cluster.members(), length);
    Thread.sleep(4000);
    stopCalls(start, (figures, calls) -> addOutage(figures, calls, start));
  }

  /** Adds the figures of an outage that began at {@code start}. */
  static void addOutage(FigureColumn figures, List<TimedCall> calls, long start) {
    figures.addFailed(FAILED_PUTS, puts(calls));
    figures.addFailed(
        FAILED_PUTS + " that started after the first second",
        startedAfter(start + FIRST_SECOND.toNanos(), puts(calls)));
    figures.addLongestCall(calls);
  }

  void stalls() throws IOException, InterruptedException {
    startCalls(cluster.endpoints(), 1, 10);
    long start = System.nanoTime();
    for (int i = 0; i < 6; i++) {
      var unused = interrupt(List.of(cluster.leader()), Duration.ofMillis(700));
      Thread.sleep(3300);
    }
    stopCalls(start, NetworkScenarios::addPuts);
  }

  /** Uses several clients, because more calls on one connection would speed up TCP's recovery. */
  void packetLoss() throws IOException, InterruptedException {
    startCalls(cluster.endpoints(), 4, 20);
    network.lose(cluster.members(), 0.05);
    long start = System.nanoTime();
    Thread.sleep(20_000);
    stopCalls(start, NetworkScenarios::addPuts);
  }

  private static void addPuts(FigureColumn figures, List<TimedCall> calls) {
    figures.addFailed(FAILED_PUTS, puts(calls));
    figures.addLongestCall(calls);
  }

  void outageWithoutDns(Duration length) throws IOException, InterruptedException {
    DnsRecords records = new DnsRecords();
    List<String> endpoints = new ArrayList<>();
    for (EtcdMember member : cluster.members()) {
      String host = member.name() + ".etcd.test";
      records.host(host, "127.0.0.1");
      endpoints.add("http://" + host + ":" + SandboxNetwork.port(member));
    }
    try (DnsServer dns = DnsServer.start(records)) {
      network.resolveWith(dns);
      startCalls(endpoints, 1, 10);
      dns.pause();
      long start = interrupt(cluster.members(), length);
      long end = System.nanoTime();
      Thread.sleep(6000);
      stopCalls(
          start,
          (figures, calls) -> {
            figures.addFailed(
                "Failed calls that started after the network was back", startedAfter(end, calls));
            figures.addLongestCall(calls);
          });
    }
  }

  @SuppressWarnings("try") // the starvation lasts as long as the block
  void leaderVanishesForStarvedClients() throws IOException, InterruptedException {
    startCalls(cluster.endpoints(), 1, 10);
    try (var starvation = new Starvation(entrants.stream().map(Entrant::pid).toList())) {
      Thread.sleep(3000);
      EtcdMember leader = cluster.leader();
      network.cut(List.of(leader)); // first, so that the clients see no connection close
      long start = System.nanoTime();
      leader.kill();
      Thread.sleep(8000);
      stopCalls(
          start,
          (figures, calls) -> {
            figures.addFailed("Failed calls", calls);
            figures.addLongestCall(calls);
          });
    }
  }

  /** Lets each client put at this rate, and get at half the rate. Returns after 3 s of calls. */
  private void startCalls(List<String> endpoints, int clients, int putsPerSecond)
      throws IOException, InterruptedException {
    for (Entrant entrant : entrants) {
      RemoteGroup group = entrant.open(clients, endpoints);
      group.call(CalledOperation.WRITE, CallPace.perSecond(clients * putsPerSecond));
      group.call(CalledOperation.READ, CallPace.perSecond(clients * putsPerSecond / 2));
    }
    Thread.sleep(3000);
  }

  /** Cuts the clients off from these members for a while, and returns when that began. */
  private long interrupt(List<EtcdMember> members, Duration length) throws InterruptedException {
    long requested = System.nanoTime();
    network.cut(members);
    long start = System.nanoTime();
    // Removing the rule takes about as long as adding it did.
    TimeUnit.NANOSECONDS.sleep(length.toNanos() - (start - requested));
    network.heal();
    return start;
  }

  /** Waits for the calls in flight, and evaluates all calls that ended after {@code start}. */
  private void stopCalls(long start, BiConsumer<FigureColumn, List<TimedCall>> evaluation)
      throws IOException {
    for (Entrant entrant : entrants) {
      entrant.group().halt();
    }
    for (Entrant entrant : entrants) {
      List<TimedCall> calls = entrant.group().stop();
      evaluation.accept(
          entrant.figures(), calls.stream().filter(call -> call.end() > start).toList());
    }
  }

  private static List<TimedCall> puts(List<TimedCall> calls) {
    return calls.stream().filter(call -> call.operation() == CalledOperation.WRITE).toList();
  }

  private static List<TimedCall> startedAfter(long time, List<TimedCall> calls) {
    return calls.stream().filter(call -> call.start() > time).toList();
  }
}
