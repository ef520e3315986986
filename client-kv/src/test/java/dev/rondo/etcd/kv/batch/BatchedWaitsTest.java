package dev.rondo.etcd.kv.batch;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.wire.TxnRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares on simulated time how long calls wait under a fault, and how many fail, with and without
 * batching. {@code -Drondo.waitSeeds=20} gives steadier figures.
 */
class BatchedWaitsTest {
  private static final int SEEDS = Integer.getInteger("rondo.waitSeeds", 2);

  /** What a call may wait for its batch, and then for the response to a larger request. */
  private static final double GATHERING_MILLIS = 15;

  /** Chance decides which calls meet the faulty member. More seeds leave less to chance. */
  private static final double CHANCE = 1 + 0.6 / Math.sqrt(SEEDS);

  /** Just before the members would elect at a random time, which would differ between the runs. */
  private static final Duration ELECTION = ofMillis(880);

  enum Load {
    GETS,
    PUTS,
    EXACTLY_ONCE_PUTS
  }

  record Situation(PassingFault fault, Load load, PickPolicy policy) {}

  static List<Situation> situations() {
    List<Situation> all = new ArrayList<>();
    for (PassingFault fault : PassingFault.values()) {
      for (Load load : Load.values()) {
        all.add(new Situation(fault, load, PickPolicy.QUICKEST));
        all.add(new Situation(fault, load, PickPolicy.ROUND_ROBIN));
      }
    }
    return all;
  }

  @ParameterizedTest
  @MethodSource("situations")
  void callsWaitNoLongerAndFailNoMoreOften(Situation situation) {
    CallWaits alone = CallWaits.NONE;
    CallWaits batched = CallWaits.NONE;

    for (int seed = 1; seed <= SEEDS; seed++) {
      alone = alone.plus(run(situation, seed, false));
      batched = batched.plus(run(situation, seed, true));
    }

    System.out.printf("[figure] %s: alone %s; batched %s%n", situation, alone, batched);
    assertThat(batched.meanMillis()).isLessThan(alone.meanMillis() * CHANCE + GATHERING_MILLIS);
    int inFlight = situation.load() == Load.PUTS ? SteadyBursts.LARGEST : 0;
    assertThat(batched.failed())
        .isLessThanOrEqualTo((int) (alone.failed() * CHANCE) + inFlight * SEEDS);
  }

  private static CallWaits run(Situation situation, long seed, boolean isBatching) {
    try (SimulatedCluster cluster = new SimulatedCluster(seed)) {
      var call = connect(cluster, situation, isBatching);
      SteadyBursts warmUp = new SteadyBursts(cluster, seed, call);
      List<MessageLite> requests = new ArrayList<>();
      cluster.members().forEach(member -> member.load().onRequest(requests::add));
      warmUp.runFor(ofMillis(400));
      assertThat(warmUp.finish().failed()).isZero();
      assertThat(requests.stream().anyMatch(BatchedWaitsTest::isBatch)).isEqualTo(isBatching);

      SteadyBursts calls = new SteadyBursts(cluster, seed, call);
      calls.runFor(ofMillis(40));
      cluster.advance(ofMillis(seed % 8)); // so that the fault hits calls at every stage
      SimulatedMember successor = cluster.followers().get(1);
      situation.fault().begin(cluster);
      calls.runFor(ELECTION);
      electIfNeeded(cluster, successor);
      calls.runFor(ofSeconds(2));
      cluster.members().forEach(SimulatedMember::heal);
      electIfNeeded(cluster, successor);
      return calls.finish();
    }
  }

  /** A single exactly-once put has two operations. */
  private static boolean isBatch(MessageLite request) {
    return request instanceof TxnRequest txn && txn.getSuccessCount() > 2;
  }

  private static void electIfNeeded(SimulatedCluster cluster, SimulatedMember successor) {
    if (successor.isReachable() && !cluster.consensus().isInQuorum(successor)) {
      cluster.consensus().elect(successor);
    }
  }

  private static Function<String, CompletableFuture<?>> connect(
      SimulatedCluster cluster, Situation situation, boolean isBatching) {
    boolean isExactlyOnce = situation.load() == Load.EXACTLY_ONCE_PUTS;
    var builder =
        Connection.builder()
            .policy(situation.policy())
            .calls(call -> call.exactlyOnce(isExactlyOnce).batching(isBatching));
    AsyncKvClient kv = KvClient.over(cluster.connect(cluster.newProcess(), builder)).async();
    return key -> situation.load() == Load.GETS ? kv.get(key) : kv.put(key, "value");
  }
}
