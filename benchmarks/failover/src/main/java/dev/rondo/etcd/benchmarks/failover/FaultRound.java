package dev.rondo.etcd.benchmarks.failover;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.benchmarks.faults.TimedCall;
import dev.rondo.etcd.benchmarks.setup.FrontSecurity;
import dev.rondo.etcd.benchmarks.setup.FrontedCluster;
import dev.rondo.etcd.testing.Certificates;
import dev.rondo.etcd.testing.TcpProxy;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.etcd.EtcdClusterBuilder;
import dev.rondo.etcd.testing.etcd.EtcdMember;
import dev.rondo.etcd.testing.fault.ActiveFault;
import dev.rondo.etcd.testing.fault.Fault;
import dev.rondo.etcd.testing.fault.MemberRole;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** One scenario in a new cluster, which the clients of all parties meet at once. */
final class FaultRound {
  private final FaultSettings settings;
  private final FaultScenario scenario;
  private final int number;
  private final FrontedCluster fronted;
  private final Etcd etcd;
  private final Map<Integer, SteadyWriter> writers = new HashMap<>(); // by the size of the values
  private final List<PartyClients> parties = new ArrayList<>();
  private long lastMember; // this and the next two are about the latest fault
  private long lastEnd;
  private long servingAgain;

  /** What a round has measured. */
  record RoundReport(Map<Party, PartyResult> results, ProcessorLoad load, CallChart chart) {}

  /** Starts the cluster. The first round of a scenario has the number 0. */
  FaultRound(
      FaultSettings settings,
      FaultScenario scenario,
      int number,
      FrontSecurity security,
      Certificates certificates) {
    this.settings = settings;
    this.scenario = scenario;
    this.number = number;
    EtcdClusterBuilder builder =
        Fault.cluster(EtcdBackend.any(), scenario.faults().toArray(Fault[]::new));
    if (!settings.distance.isZero()) {
      builder.proxied();
    }
    if (security != FrontSecurity.PLAINTEXT) {
      // At the usual cost, the logins of all these clients would take the processors for seconds.
      builder.tls(certificates).flag("--bcrypt-cost=4");
    }
    fronted = FrontedCluster.start(builder, settings.fronts, security == FrontSecurity.TLS_LOGIN);
    etcd = fronted.directClient();
  }

  EtcdCluster cluster() {
    return fronted.cluster();
  }

  int number() {
    return number;
  }

  /**
   * Runs the round, and closes its clients and its cluster.
   *
   * @param before how long the clients work before the fault
   * @param length for how long a member is faulty
   */
  RoundReport run(List<Party> all, Duration before, Duration length)
      throws IOException, InterruptedException {
    try (fronted;
        etcd) {
      try {
        return measure(begin(all), before, length);
      } finally {
        writers.values().forEach(SteadyWriter::close);
        haltCalls();
        for (PartyClients clients : parties) {
          clients.close();
        }
      }
    }
  }

  /** Sets all clients to work, and returns the member to hit. */
  private EtcdMember begin(List<Party> all) throws IOException {
    cluster().members().forEach(this::keepDistance);
    for (Party party : all) {
      parties.add(new PartyClients(party, settings, fronted.access(party.front())));
    }
    EtcdMember victim = chooseVictim();
    for (int size : settings.sizes) {
      writers.put(
          size,
          SteadyWriter.start(
              etcd.kv(), size, Duration.ofSeconds(1).dividedBy(settings.changesPerSecond)));
    }
    // Where a client has one connection, chance would decide in how many rounds the busy caller
    // meets the fault. This makes it every third.
    List<EtcdMember> members = cluster().members();
    long busyMember = members.get((members.indexOf(victim) + number) % members.size()).id();
    for (PartyClients clients : parties) {
      clients.begin(scenario.read(), busyMember);
    }
    return victim;
  }

  private void keepDistance(EtcdMember member) {
    if (!settings.distance.isZero()) {
      member.delayClients(settings.distance);
    }
  }

  /**
   * A client that uses only one member would not notice the fault of another, so that member gets
   * the role. This happens before the writers start, because etcd loses writes in flight when the
   * leadership moves.
   */
  private EtcdMember chooseVictim() {
    EtcdMember victim =
        parties.stream()
            .flatMap(clients -> clients.onlyMember().stream())
            .findFirst()
            .map(cluster()::memberWithId)
            .orElseGet(() -> scenario.role().in(cluster()));
    boolean mustLead = scenario.role() == MemberRole.LEADER;
    if (mustLead != (victim == cluster().awaitLeader())) {
      etcd.maintenance()
          .moveLeader(MemberId.of((mustLead ? victim : cluster().followers().get(0)).id()));
      cluster().awaitHealthy(Duration.ofSeconds(10));
    }
    return victim;
  }

  private RoundReport measure(EtcdMember victim, Duration before, Duration length)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    EtcdMember leader = cluster().awaitLeader();
    ProcessorLoad load = ProcessorLoad.during(before.plus(faultOffset()));
    if (cluster().awaitLeader() != leader
        || (victim == leader) != (scenario.role() == MemberRole.LEADER)) {
      throw new IllegalStateException("the leader has changed before the fault");
    }
    Map<Integer, Integer> firstWrites = new HashMap<>();
    writers.forEach((size, writer) -> firstWrites.put(size, writer.next()));
    long begin = System.nanoTime();
    scenario.run(this, victim, length);
    writers.values().forEach(SteadyWriter::close);
    Thread.sleep(settings.after.toMillis());
    var timeline =
        new RoundTimeline(
            new TimeSpan(start, begin),
            new TimeSpan(begin, lastEnd),
            lastMember,
            servingAgain,
            System.nanoTime());
    haltCalls();
    return evaluate(timeline, firstWrites, load.withFault());
  }

  /**
   * Returns a delay of less than a second, which differs from round to round. How soon a client
   * notices a fault depends on the time until its next heartbeat. With a fixed delay, a client
   * would be lucky or unlucky in every round. Steps of 618 ms (the golden ratio) spread any number
   * of rounds almost evenly over the second.
   */
  private Duration faultOffset() {
    return Duration.ofMillis(Math.floorMod(number * 618, 1000));
  }

  private void haltCalls() throws IOException {
    for (PartyClients clients : parties) {
      clients.halt();
    }
  }

  private RoundReport evaluate(
      RoundTimeline timeline, Map<Integer, Integer> firstWrites, ProcessorLoad load)
      throws IOException, InterruptedException {
    // First what changes with time, because stopping waits for the calls in flight.
    List<Lateness> events = new ArrayList<>();
    List<PartyResult.KeyCounts> keys = new ArrayList<>();
    for (PartyClients clients : parties) {
      int size = clients.party().valueBytes();
      events.add(
          clients.events(
              Objects.requireNonNull(writers.get(size)).stop(),
              Objects.requireNonNull(firstWrites.get(size))));
      keys.add(clients.countKeys(etcd.kv()));
    }
    Map<Party, PartyResult> results = new LinkedHashMap<>();
    CallChart chart = new CallChart(timeline.faulty().begin(), timeline.faulty().end());
    for (int i = 0; i < parties.size(); i++) {
      PartyClients clients = parties.get(i);
      List<TimedCall> calls = clients.stop();
      results.put(
          clients.party(),
          PartyResult.of(timeline, calls, clients.firstReads(), events.get(i), keys.get(i)));
      if (settings.picture.isPresent()) {
        chart.addLane(clients.party().process().name(), calls);
      }
    }
    return new RoundReport(results, load, chart);
  }

  /** Gives a member a fault for some time, and returns once it serves again. */
  void inflict(Fault fault, EtcdMember member, Duration length)
      throws IOException, InterruptedException {
    lastMember = member.id();
    // The proxy that stands for the member in DNS refuses connections while the member's own
    // address does.
    Optional<TcpProxy> address =
        fronted.addressOf(member).filter(any -> fault == Fault.KILLED || fault == Fault.STOPPED);
    ActiveFault active = fault.begin(cluster(), member);
    try (active) {
      address.ifPresent(TcpProxy::refuse);
      pass(length);
    }
    address.ifPresent(TcpProxy::accept);
    keepDistance(member);
    member.awaitApplied();
    servingAgain = System.nanoTime();
  }

  /** Waits for the time of a fault. In its second quarter, it opens the newcomers one by one. */
  void pass(Duration time) throws IOException, InterruptedException {
    long begin = System.nanoTime();
    long quarter = time.toNanos() / 4;
    int count = settings.newcomers * parties.size();
    for (int i = 0; i < count; i++) {
      sleepUntil(begin + quarter + quarter * i / count);
      parties.get(i % parties.size()).addNewcomer();
    }
    sleepUntil(begin + time.toNanos());
    lastEnd = System.nanoTime();
  }

  private static void sleepUntil(long nanoTime) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(nanoTime - System.nanoTime());
  }
}
