package dev.rondo.etcd.balancing;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.PickPolicy;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests on simulated time when a read is sent to a second member. */
class HedgedReadTest {
  private static final Duration STUCK = ofMillis(300);

  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster(1);

  /** Returns a client that has made enough reads to know their time, and to afford 20 copies. */
  private KvClient warm(PickPolicy policy) {
    KvClient kv =
        KvClient.over(cluster.connect(cluster.newProcess(), Connection.builder().policy(policy)));
    for (int i = 0; i < 600; i++) {
      kv.get("key");
    }
    return kv;
  }

  /** Has the next reads that arrive at any member take long. */
  private void holdNext(int reads) {
    var left = new AtomicInteger(reads);
    for (SimulatedMember member : cluster.members()) {
      member.load().setWork(key -> left.getAndDecrement() > 0 ? STUCK : Duration.ZERO);
    }
  }

  private int received() {
    return cluster.members().stream().mapToInt(member -> member.load().reads()).sum();
  }

  @Test
  void anOverdueReadIsAnsweredByASecondMember() {
    KvClient kv = warm(PickPolicy.QUICKEST);
    kv.put("key", "value");
    int before = received();

    holdNext(1);
    Duration took =
        cluster.time(
            () -> assertThat(kv.get("key").orElseThrow().value().utf8()).isEqualTo("value"));

    assertThat(took).isBetween(ofMillis(10), ofMillis(20));
    assertThat(received() - before).isEqualTo(2);
  }

  @Test
  void theSlowerAttemptIsNotCancelled() {
    Connection connection = cluster.connect();
    KvClient kv = KvClient.over(connection);
    IntStream.range(0, 600).forEach(i -> kv.get("key"));
    holdNext(1);

    kv.get("key");
    Duration rest =
        cluster.runUntil(
            "no request is in flight",
            () -> connection.endpoints().stream().allMatch(status -> status.inFlight() == 0));

    assertThat(rest).isBetween(STUCK.minusMillis(20), STUCK);
  }

  @Test
  void theFirstMemberMayStillWinAndNoThirdIsAsked() {
    KvClient kv = warm(PickPolicy.QUICKEST);
    int before = received();

    holdNext(2);
    Duration took = cluster.time(() -> kv.get("key"));

    assertThat(took).isBetween(STUCK, STUCK.plusMillis(5));
    assertThat(received() - before).isEqualTo(2);
  }

  @Test
  void aRejectedHedgeDoesNotFailTheRead() {
    KvClient kv = warm(PickPolicy.QUICKEST);
    cluster.followers().get(0).isolate();
    cluster.advance(ofSeconds(3));

    for (int i = 0; i < 10; i++) {
      holdNext(1);
      assertThat(kv.get("key")).isEmpty();
    }
  }

  @Test
  void theBudgetLimitsHedgesInABurstOfOverdueReads() {
    AsyncKvClient kv = warm(PickPolicy.QUICKEST).async();
    int before = received();

    holdNext(Integer.MAX_VALUE);
    IntStream.range(0, 200).mapToObj(i -> kv.get("key")).toList().forEach(cluster::await);

    assertThat(received() - before).isBetween(215, 220);
  }

  @Test
  void aSlowRangeReadIsNotHedgedIfItsMemberIsResponsive() {
    KvClient kv = warm(PickPolicy.QUICKEST);
    int before = received();

    holdNext(1);
    kv.get(KeyRange.prefix("large/"));

    assertThat(received() - before).isEqualTo(1);
  }

  @Test
  void aRangeReadIsHedgedIfAProbeOfItsMemberIsAlsoOverdue() {
    KvClient kv = warm(PickPolicy.QUICKEST);
    cluster.followers().get(0).delayClients(STUCK);

    Duration took =
        cluster.time(() -> IntStream.range(0, 3).forEach(i -> kv.get(KeyRange.prefix("a/"))));

    assertThat(took).isBetween(ofMillis(20), ofMillis(60));
  }

  @ParameterizedTest
  @EnumSource(names = "QUICKEST", mode = EnumSource.Mode.EXCLUDE)
  void otherPoliciesNeitherHedgeNorAvoidASlowMember(PickPolicy policy) {
    KvClient kv = warm(policy);
    int before = received();

    cluster.members().get(0).delayClients(ofMillis(30));
    holdNext(1);
    IntStream.range(0, 90).forEach(i -> kv.get("key", get -> get.serializable()));

    assertThat(received() - before).isEqualTo(90);
    assertThat(cluster.members().get(0).load().reads()).isGreaterThan(10);
  }
}
