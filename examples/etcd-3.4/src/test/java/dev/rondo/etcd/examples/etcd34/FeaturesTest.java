package dev.rondo.etcd.examples.etcd34;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.companion.Timings;
import dev.rondo.etcd.examples.etcd34.StoreLoad.Commits;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.run.FullRun;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the programs briefly, and checks that each feature makes the difference that it is for. */
@Timeout(120)
@Slow
@FullRun.BeforeRelease
class FeaturesTest {
  @Test
  void writesDoNotWaitForReads() {
    var waiting = new ConcurrentReads.Result(Commits.WAIT_FOR_READS);
    var concurrent = new ConcurrentReads.Result(Commits.CONCURRENT);

    ConcurrentReads.run(1, Duration.ofMillis(500), waiting, concurrent);

    assertThat(concurrent.millis(50)).isLessThan(waiting.millis(50));
  }

  @Test
  void aFollowerThatReturnsDoesNotDeposeTheLeader() throws InterruptedException {
    try (var with = new ElectionCounter(PreVote.cluster(Timings.CI, true));
        var without = new ElectionCounter(PreVote.cluster(Timings.CI, false))) {
      PreVote.run(1, Timings.CI.electionTimeout().multipliedBy(5), with, without);

      assertThat(with.elections()).isZero();
      assertThat(without.elections()).isEqualTo(1);
    }
  }

  @Test
  void aRestartedFollowerWaitsForTheLeaderInsteadOfStartingAnElection() {
    try (var patient = new ElectionCounter(GentleRestart.cluster());
        var hasty = new ElectionCounter(GentleRestart.cluster().restartElectionTicks(1))) {
      GentleRestart.run(2, patient, hasty);

      assertThat(patient.elections()).isZero();
      assertThat(hasty.elections()).isEqualTo(2);
    }
  }

  @Test
  void noCallFailsWhenTheFirstOfSeveralTlsEndpointsDies() throws InterruptedException {
    var traffic = SecureFailover.run(Duration.ofSeconds(1));

    assertThat(traffic.reads().succeeded()).isPositive();
    assertThat(traffic.writes().succeeded()).isPositive();
    assertThat(traffic.reads().failed()).isZero();
    assertThat(traffic.writes().failed()).isZero();
  }
}
