package dev.rondo.etcd.integration.kv;

import static dev.rondo.etcd.integration.kv.SurvivableFault.LEADER_FROZEN;
import static dev.rondo.etcd.integration.kv.SurvivableFault.LEADER_ISOLATED;
import static dev.rondo.etcd.integration.kv.SurvivableFault.LEADER_KILLED;
import static dev.rondo.etcd.integration.kv.SurvivableFault.RESPONSES_LOST;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.integration.SharedCluster;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.testing.etcd.EtcdBackend;
import dev.rondo.etcd.testing.run.Lengths;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs random exactly-once operations under one fault for each seed. */
@ParameterizedClass(name = "{0}")
@MethodSource("clusters")
class ExactlyOnceHistoryTest {
  private static final int CLIENTS = 8;
  private static final List<SurvivableFault> FAULTS =
      Lengths.areFull()
          ? List.of(SurvivableFault.values())
          : List.of(LEADER_KILLED, LEADER_FROZEN, LEADER_ISOLATED, RESPONSES_LOST);
  private static final int SEEDS = Lengths.of(FAULTS.size(), 60);

  @Parameter SharedCluster given;

  static Stream<SharedCluster> clusters() {
    return EtcdBackend.partitionable().stream().map(SurvivableFault::cluster);
  }

  @TestFactory
  Stream<DynamicTest> noCallFailsAndAllAreLinearizable() {
    return IntStream.range(0, SEEDS)
        .mapToObj(
            seed -> DynamicTest.dynamicTest("seed " + seed + ", " + fault(seed), () -> run(seed)));
  }

  private static SurvivableFault fault(int seed) {
    return FAULTS.get(seed % FAULTS.size());
  }

  private void run(int seed) {
    given.cluster().awaitHealthy(SurvivableFault.TIMEOUT);
    List<Connection> connections = SurvivableFault.connections(given.cluster(), CLIENTS);
    try {
      run(seed, connections);
    } finally {
      connections.forEach(Connection::close);
    }
  }

  private void run(int seed, List<Connection> connections) {
    long began = System.nanoTime();
    Random random = new Random(seed);
    List<KvClient> kvs =
        connections.stream()
            .map(each -> KvClient.over(each).namespace("seed-" + seed + "/"))
            .toList();
    RandomHistory history = new RandomHistory(kvs.get(0), random);

    try (ClientRounds load = new ClientRounds(history.clients(kvs), 4)) {
      load.awaitRound();
      fault(seed).inflict(given.cluster(), connections, load, random);
    }

    long revisions = history.check(kvs.get(0));
    System.out.printf(
        "[figure] %s, seed %d, %s: %d revisions in %d ms%n",
        given,
        seed,
        fault(seed),
        revisions,
        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began));
  }
}
