package dev.rondo.etcd.integration.kv;

import static dev.rondo.etcd.integration.rig.ClusterTrait.PARTITIONABLE;
import static dev.rondo.etcd.integration.rig.ClusterTrait.PROXIED;
import static dev.rondo.etcd.integration.rig.ClusterTrait.QUICK_ELECTIONS;
import static dev.rondo.etcd.testing.fault.Fault.FROZEN;
import static dev.rondo.etcd.testing.fault.Fault.ISOLATED;
import static dev.rondo.etcd.testing.fault.Fault.KILLED;
import static dev.rondo.etcd.testing.fault.MemberRole.LEADER;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.integration.rig.BackgroundLoad;
import dev.rondo.etcd.integration.rig.CallerMix;
import dev.rondo.etcd.integration.rig.ClientRounds;
import dev.rondo.etcd.integration.rig.FaultRig;
import dev.rondo.etcd.integration.rig.FaultSchedule;
import dev.rondo.etcd.integration.rig.WithFaultRig;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.etcd.EtcdCluster;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs random operations while members fail, and checks that all responses are linearizable. */
@WithFaultRig
@Timeout(300)
class KvHistoryTest {
  private static final int CLIENTS = 8;
  private static final int BATCHING_CALLERS = 48;
  private static final Duration HASTY = ofMillis(1_500);

  @Parameter
  @AutoClose("reset")
  FaultRig rig;

  private final AtomicInteger answered = new AtomicInteger();

  static IntStream plainSeeds() {
    return IntStream.rangeClosed(1, Lengths.of(2, 10));
  }

  static IntStream batchingSeeds() {
    return IntStream.rangeClosed(1, Lengths.of(1, 3));
  }

  static Stream<Arguments> exactlyOnceSeeds() {
    List<Disturbance> all =
        Disturbance.allOr(
            Disturbance.of(LEADER, KILLED),
            Disturbance.of(LEADER, FROZEN),
            Disturbance.of(LEADER, ISOLATED),
            Disturbance.RESPONSES_LOST);
    return IntStream.range(0, Lengths.of(all.size(), 60))
        .mapToObj(seed -> Arguments.of(seed, all.get(seed % all.size())));
  }

  static List<Disturbance> batchingDisturbances() {
    return Disturbance.allOr(Disturbance.of(LEADER, KILLED), Disturbance.RESPONSES_LOST);
  }

  /** Some clients know only one member, so each of its failures affects them. */
  @FullRun.Scenarios
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("plainSeeds")
  void plainCallsAreLinearizableUnderRandomFaults(int seed) {
    EtcdCluster cluster = rig.start(rig.members().partitionable());
    List<Etcd> clients = new ArrayList<>(Collections.nCopies(3, rig.connect()));
    cluster.members().forEach(member -> clients.add(rig.connect(member)));
    clients.addAll(
        List.of(rig.connect(PickPolicy.LEADER_FIRST), rig.connect(PickPolicy.LEAST_BUSY)));
    Random random = new Random(seed);
    var history = new RandomHistory(rig.connect(Disturbance::surviving).kv(), random);
    var steps =
        clients.stream().map(client -> mayFail(history.plainClient(hasty(client.kv())))).toList();

    new FaultSchedule(rig, random).run(ofSeconds(Lengths.of(10, 60)), steps);

    assertThat(answered).hasValueGreaterThan(200);
    history.check();
  }

  @ParameterizedTest(name = "seed {0}, {1}")
  @MethodSource("exactlyOnceSeeds")
  void exactlyOnceCallsAllSucceedAndAreLinearizableUnderFaults(int seed, Disturbance disturbance) {
    rig.start(PARTITIONABLE, QUICK_ELECTIONS);
    List<KvClient> kvs = Disturbance.survivors(rig, rig.newPrefix(), CLIENTS);
    Random random = new Random(seed);
    var history = new RandomHistory(kvs.get(0), random);

    try (var load = new ClientRounds(history.exactlyOnceClients(kvs), 4)) {
      load.awaitRounds(1);
      disturbance.inflict(rig, load, random);
    }

    history.check();
  }

  @FullRun.Scenarios
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("batchingSeeds")
  void batchedPlainCallsAreLinearizableUnderRandomFaults(int seed) {
    List<KvClient> kvs = startBatching();
    Random random = new Random(seed);
    var history = new RandomHistory(kvs.get(0), random);
    var steps = kvs.stream().map(kv -> mayFail(history.batchingClient(hasty(kv)))).toList();

    try (var load = new ClientRounds(steps, 4)) {
      new FaultSchedule(rig, random).run(ofSeconds(Lengths.of(6, 60)), List.of());
      history.awaitAllKindsOfBatches(load);
    }

    history.checkBatched();
  }

  /** So many callers share a client that it batches their gets by default. */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("batchingSeeds")
  void concurrentGetsAreLinearizableUnderRandomFaults(int seed) {
    rig.start(PARTITIONABLE, QUICK_ELECTIONS);
    KvClient kv = rig.connect(Disturbance::surviving).kv().namespace(rig.newPrefix());
    Random random = new Random(seed);
    var history = new RandomHistory(kv, random);
    var steps =
        Stream.generate(() -> mayFail(history.readingClient(hasty(kv))))
            .limit(BATCHING_CALLERS)
            .toList();

    try (var load = new ClientRounds(steps, 16)) {
      load.awaitRounds(5);
      new FaultSchedule(rig, random).run(ofSeconds(Lengths.of(4, 60)), List.of());
    }

    history.check();
  }

  @FullRun.Scenarios
  @ParameterizedTest
  @MethodSource("batchingDisturbances")
  void batchedExactlyOnceCallsAllSucceedAndAreLinearizableUnderFaults(Disturbance disturbance) {
    List<KvClient> kvs = startBatching();
    Random random = new Random(disturbance.name().hashCode());
    var history = new RandomHistory(kvs.get(0), random);

    try (var load = new ClientRounds(kvs.stream().map(history::batchingClient).toList(), 4)) {
      history.awaitAllKindsOfBatches(load);
      disturbance.inflict(rig, load, random);
    }

    history.checkBatched();
  }

  @FullRun.Scenarios
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("dev.rondo.etcd.testing.run.Lengths#seeds")
  void cutConnectionsNeitherRepeatAWriteNorLoseAnAcknowledgedOne(long seed) {
    EtcdCluster cluster = rig.start(PROXIED);
    Random random = new Random(seed);
    BackgroundLoad load = rig.load(rig.connect().kv(), CallerMix.of(0, 8));

    for (int i = 0; i < Lengths.of(100, 400); i++) {
      long calls = load.successes();
      await().pollInterval(ofMillis(5)).until(() -> load.successes() > calls + random.nextInt(40));
      cluster.member(random.nextInt(3)).proxy().cut();
    }

    assertThat(BackgroundLoad.unknownWrites(load.stop())).as("calls that a cut hit").isNotEmpty();
    load.assertAppliedAtMostOnce(load.calls());
  }

  /** Returns the client of each caller. They share two connections. */
  private List<KvClient> startBatching() {
    rig.start(PARTITIONABLE, QUICK_ELECTIONS);
    String namespace = rig.newPrefix();
    return Stream.of(PickPolicy.QUICKEST, PickPolicy.ROUND_ROBIN)
        .map(
            policy ->
                rig.connect(builder -> Disturbance.surviving(builder).policy(policy).batching()))
        .flatMap(
            client ->
                Collections.nCopies(BATCHING_CALLERS / 2, client.kv().namespace(namespace))
                    .stream())
        .toList();
  }

  private static KvClient hasty(KvClient kv) {
    return kv.with(call -> call.exactlyOnce(false).timeout(HASTY));
  }

  private Runnable mayFail(Runnable step) {
    return () -> {
      try {
        step.run();
        answered.incrementAndGet();
      } catch (EtcdException e) {
        // the history has its outcome
      }
    };
  }
}
