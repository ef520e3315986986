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
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.run.FullRun;
import dev.rondo.etcd.wire.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the latency and the number of failed calls with and without batching, during a fault on
 * simulated time. {@code -Drondo.waitSeeds=20} gives more stable figures.
 */
@Slow
@FullRun.Scenarios
class BatchedWaitsTest {
  private static final int SEEDS = Integer.getInteger("rondo.waitSeeds", 1);

  /**
   * The extra mean latency that batching may add. A call first waits for its batch to be sent, and
   * then for the response to a larger request.
   */
  private static final double GATHERING_MILLIS = 15;

  /**
   * The factor by which the batched results may be worse, because it is random which calls go to
   * the faulty member. The factor shrinks with more seeds, which average out that randomness.
   */
  private static final double CHANCE = 1 + 0.5 / Math.sqrt(SEEDS);

  /**
   * A fixed election timeout, in Raft heartbeats. A random timeout would differ between the runs
   * with and without batching, and would dominate the comparison.
   */
  private static final int ELECTION_HEARTBEATS = 12;

  enum CallMix {
    GETS,
    PUTS,
    EXACTLY_ONCE_PUTS
  }

  record Situation(PassingFault fault, CallMix load, PickPolicy policy) {}

  static List<Situation> situations() {
    List<Situation> all = new ArrayList<>();
    for (PassingFault fault : PassingFault.values()) {
      for (CallMix load : CallMix.values()) {
        all.add(new Situation(fault, load, PickPolicy.QUICKEST));
        all.add(new Situation(fault, load, PickPolicy.ROUND_ROBIN));
      }
    }
    return all;
  }

  @ParameterizedTest
  @MethodSource("situations")
  void batchingKeepsLatencyAndFailuresWithinToleranceOfUnbatchedCalls(Situation situation) {
    CallWaits alone = CallWaits.NONE;
    CallWaits batched = CallWaits.NONE;

    for (int seed = 1; seed <= SEEDS; seed++) {
      alone = alone.plus(run(situation, seed, false));
      batched = batched.plus(run(situation, seed, true));
    }

    System.out.printf("[figure] %s: alone %s; batched %s%n", situation, alone, batched);
    assertThat(batched.meanMillis()).isLessThan(allowedMeanMillis(alone));
    assertThat(batched.failed()).isLessThanOrEqualTo(allowedFailures(alone, situation.load()));
  }

  /**
   * Returns the limit for the mean latency with batching. The limit allows for one extra burst of
   * calls going to the faulty member.
   */
  private static double allowedMeanMillis(CallWaits alone) {
    double burst = alone.percentileMillis(100) * SteadyBursts.LARGEST / alone.nanos().size();
    return alone.meanMillis() * CHANCE + burst + GATHERING_MILLIS;
  }

  /**
   * Returns the limit for the number of failed calls with batching. Plain puts fail if they are in
   * flight when the fault begins, and batching keeps a burst in flight for longer, so one extra
   * burst of plain puts may fail per seed.
   */
  private static int allowedFailures(CallWaits alone, CallMix load) {
    int inFlight = load == CallMix.PUTS ? SteadyBursts.LARGEST * SEEDS : 0;
    return (int) (alone.failed() * CHANCE) + inFlight;
  }

  private static CallWaits run(Situation situation, long seed, boolean isBatching) {
    try (SimulatedCluster cluster = new SimulatedCluster(seed)) {
      cluster.members().forEach(member -> member.fixElectionTimeout(ELECTION_HEARTBEATS));
      var call = connect(cluster, situation, isBatching);
      SteadyBursts warmUp = new SteadyBursts(cluster, seed, call);
      List<MessageLite> requests = new ArrayList<>();
      cluster.members().forEach(member -> member.load().onRequest(requests::add));
      warmUp.runFor(ofMillis(400));
      assertThat(warmUp.finish().failed()).isZero();
      assertThat(requests.stream().anyMatch(BatchedWaitsTest::isBatch)).isEqualTo(isBatching);

      SteadyBursts calls = new SteadyBursts(cluster, -seed, call);
      calls.runFor(ofMillis(40));
      // Vary the timing by seed, so that the fault hits calls at different stages.
      cluster.advance(ofMillis(seed % 8));
      situation.fault().begin(cluster);
      calls.runFor(ofSeconds(3));
      cluster.members().forEach(SimulatedMember::heal);
      return calls.finish();
    }
  }

  /**
   * Returns whether the request is a batch. Two operations are not enough, because an unbatched
   * exactly-once put already has two.
   */
  private static boolean isBatch(MessageLite request) {
    return request instanceof TxnRequest txn && txn.getSuccessCount() > 2;
  }

  private static Function<String, CompletableFuture<?>> connect(
      SimulatedCluster cluster, Situation situation, boolean isBatching) {
    boolean isExactlyOnce = situation.load() == CallMix.EXACTLY_ONCE_PUTS;
    var builder =
        Connection.builder()
            .policy(situation.policy())
            .calls(call -> call.exactlyOnce(isExactlyOnce).batching(isBatching));
    AsyncKvClient kv = KvClient.over(cluster.connect(cluster.newProcess(), builder)).async();
    return key -> situation.load() == CallMix.GETS ? kv.get(key) : kv.put(key, "value");
  }
}
