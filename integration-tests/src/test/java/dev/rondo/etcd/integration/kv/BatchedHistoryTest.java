package dev.rondo.etcd.integration.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.integration.FaultSchedule;
import dev.rondo.etcd.integration.SharedCluster;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.testing.run.Lengths;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Does what {@link LinearizabilityTest} and {@link ExactlyOnceHistoryTest} do, with batching. */
@FullRun.Scenarios
@ParameterizedClass(name = "{0}")
@MethodSource("clusters")
@Timeout(300)
class BatchedHistoryTest {
  private static final int CALLERS = 48;
  private static final int STEPS_IN_A_ROUND = 4;
  private static final int MOST_ROUNDS = 200; // to wait for all kinds of batches

  @Parameter SharedCluster given;

  private final AtomicInteger failed = new AtomicInteger();
  private final AtomicInteger unknown = new AtomicInteger();
  private List<Connection> connections;

  static Stream<SharedCluster> clusters() {
    return EtcdBackend.partitionable().stream().map(SurvivableFault::cluster);
  }

  static IntStream seeds() {
    return IntStream.rangeClosed(1, Lengths.of(1, 3));
  }

  static List<SurvivableFault> faults() {
    return Lengths.areFull()
        ? List.of(SurvivableFault.values())
        : List.of(SurvivableFault.LEADER_KILLED, SurvivableFault.RESPONSES_LOST);
  }

  @BeforeEach
  void connect() {
    given.cluster().awaitHealthy(SurvivableFault.TIMEOUT);
    connections = List.of(connect(PickPolicy.QUICKEST), connect(PickPolicy.ROUND_ROBIN));
  }

  private Connection connect(PickPolicy policy) {
    return Connection.builder()
        .endpoints(given.cluster().endpoints())
        .policy(policy)
        .calls(call -> call.timeout(SurvivableFault.TIMEOUT))
        .exactlyOnce()
        .batching()
        .build();
  }

  @AfterEach
  void close() {
    connections.forEach(Connection::close);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void allAnswersCouldComeFromOneStore(int seed) {
    Random random = new Random(seed);
    FaultSchedule faults = new FaultSchedule(given.cluster(), new Random(random.nextLong()));
    KvClient reader = kv(0, "seed " + seed);
    BatchedHistory history = new BatchedHistory(reader);
    UnaryOperator<KvClient> plain =
        kv -> kv.with(call -> call.exactlyOnce(false).timeout(Duration.ofMillis(1_500)));
    List<Runnable> callers =
        callers(history, "seed " + seed, plain, random).map(this::countingFailures).toList();

    try (ClientRounds load = new ClientRounds(callers, STEPS_IN_A_ROUND)) {
      faults.run(Lengths.of(Duration.ofSeconds(6), Duration.ofSeconds(60)));
      given.cluster().awaitHealthy(SurvivableFault.TIMEOUT);
      awaitBatches(history, load);
    }

    System.out.printf(
        "[figure] %s, seed %d, %d faults: %s calls failed, %s of them unknown; %s%n",
        given, seed, faults.done().size(), failed, unknown, history);
    history.check(reader);
  }

  @ParameterizedTest
  @MethodSource("faults")
  void noExactlyOnceCallFailsAndAllAreLinearizable(SurvivableFault fault) {
    Random random = new Random(fault.name().hashCode());
    KvClient reader = kv(0, fault.name());
    BatchedHistory history = new BatchedHistory(reader);
    List<Runnable> callers = callers(history, fault.name(), kv -> kv, random).toList();

    try (ClientRounds load = new ClientRounds(callers, STEPS_IN_A_ROUND)) {
      awaitBatches(history, load);
      fault.inflict(given.cluster(), connections, load, random);
    }

    System.out.printf("[figure] %s, %s: %s%n", given, fault, history);
    history.check(reader);
  }

  private KvClient kv(int connection, String namespace) {
    return KvClient.over(connections.get(connection)).namespace(namespace + "/");
  }

  private Stream<Runnable> callers(
      BatchedHistory history, String namespace, UnaryOperator<KvClient> settings, Random random) {
    return IntStream.range(0, CALLERS)
        .mapToObj(i -> kv(i % connections.size(), namespace))
        .map(kv -> history.caller(settings.apply(kv), new Random(random.nextLong())));
  }

  private Runnable countingFailures(Runnable step) {
    return () -> {
      try {
        step.run();
      } catch (EtcdException e) {
        failed.incrementAndGet();
        unknown.addAndGet(e.outcome() == WriteOutcome.UNKNOWN ? 1 : 0);
      }
    };
  }

  private static void awaitBatches(BatchedHistory history, ClientRounds load) {
    for (int i = 0; i < MOST_ROUNDS && !history.hasAllKindsOfBatches(); i++) {
      load.awaitRound();
    }
    assertThat(history.hasAllKindsOfBatches()).as("%s", history).isTrue();
  }
}
