package dev.rondo.etcd.examples.etcd34;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.examples.failover.Story;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.run.FullRun;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the programs about leases, which mostly wait, beside those of {@link FeaturesTest}. */
@Timeout(120)
@Slow
@FullRun.BeforeRelease
class LeaseFeaturesTest {
  /** Times are in whole seconds, and nobody counts down while there is no leader. */
  private static final long TOLERANCE_SECONDS = 2;

  @Test
  void manyLeasesThatExpireTogetherAreRevokedWithinThirtySeconds() throws InterruptedException {
    var ending = Leases.endTogether(new Story(), 2000, Duration.ofSeconds(10));

    assertThat(ending.gone()).isLessThan(Duration.ofSeconds(30));
  }

  @Test
  void checkpointsPreserveTheRemainingTtlAcrossLeaderChanges() throws InterruptedException {
    assertThat(LeaseCheckpoints.run(Duration.ofSeconds(5)))
        .hasSize(3)
        .allSatisfy(
            lease -> {
              assertThat(lease.withCheckpoints())
                  .isBetween(
                      lease.truth() - 1,
                      lease.truth() + LeaseCheckpoints.INTERVAL.toSeconds() + TOLERANCE_SECONDS);
              assertThat(lease.withoutCheckpoints()).isGreaterThan(lease.withCheckpoints());
            });
  }
}
