package dev.rondo.etcd.balancing;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofNanos;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.rondo.etcd.balancing.SimulatedReaders.Period;
import dev.rondo.etcd.kv.AsyncKvClient;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.simulation.SimulatedCluster;
import dev.rondo.etcd.testing.run.FullRun;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on simulated time that fifty clients do not herd or swing. Their reads queue for CPU. */
@FullRun.Scenarios
class ManyClientsTest {
  private static final Duration STEP = ofMillis(500);

  // With this seed a saturated cluster swings at first, as with one seed in four.
  private final SimulatedCluster cluster = new SimulatedCluster(3);
  private final SimulatedReaders readers = new SimulatedReaders(cluster);

  @AfterEach
  void close() {
    readers.stop();
    cluster.close();
  }

  private void startClients(Duration cpuPerRead) {
    cluster.members().forEach(member -> member.load().queueFor(cpuPerRead));
    for (int i = 0; i < 50; i++) {
      AsyncKvClient kv = KvClient.over(cluster.connect()).async();
      readers.start(1, () -> kv.get("key"));
    }
  }

  private void assertEvenFor(int steps, double tolerance) {
    for (int i = 0; i < steps; i++) {
      Period period = readers.during(STEP);
      assertThat(period.shares())
          .allSatisfy(share -> assertThat(share).isCloseTo(1 / 3.0, within(tolerance)));
    }
  }

  @Test
  void clientsSplitTheReadsOfASlowMemberEvenlyAndRebalanceWhenItRecovers() {
    cluster.members().forEach(member -> member.delayClients(ofMillis(8))); // so none is saturated
    startClients(ofNanos(200_000));
    assertEvenFor(4, 0.015);

    cluster.members().get(0).delayClients(ofMillis(150));
    cluster.advance(ofSeconds(1));
    Period slow = readers.during(ofSeconds(2));
    cluster.members().get(0).delayClients(ofMillis(8));
    cluster.advance(ofSeconds(2));

    assertThat(slow.shares().get(0)).isLessThan(0.01);
    assertThat(slow.shares().get(1)).isCloseTo(0.5, within(0.01));
    assertEvenFor(6, 0.015);
  }

  @ParameterizedTest
  @ValueSource(ints = {500, 1_000})
  void aSaturatedClusterSettlesAtItsFullThroughput(int cpuMicros) {
    startClients(ofNanos(cpuMicros * 1_000L));
    cluster.advance(ofSeconds(8));

    Period period = readers.during(ofSeconds(4));

    assertThat(period.reads()).isGreaterThan((int) (0.95 * 3 * 4e6 / cpuMicros));
    assertEvenFor(4, 0.05);
  }
}
