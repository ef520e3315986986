package dev.rondo.etcd.balancer.health;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests when a read counts as overdue. */
class MemberLatencyTest {
  private final MemberLatency member = new MemberLatency();

  private Duration lateAfter(int count, int millis) {
    for (int i = 0; i < count; i++) {
      member.readCompleted(ofMillis(millis).toNanos());
    }
    return Duration.ofNanos(member.lateAfter());
  }

  @Test
  void aReadIsOverdueAfterHalfASecondWhileThereAreFewSamples() {
    assertThat(lateAfter(3, 1)).isEqualTo(ofMillis(500));
  }

  @Test
  void aReadIsNeverOverdueBeforeTenMilliseconds() {
    assertThat(lateAfter(100, 1)).isEqualTo(ofMillis(10));
  }

  @Test
  void aReadIsOverdueAfterTwiceTheUsualLatencyEvenIfTheFirstReadWasSlow() {
    lateAfter(1, 200);

    assertThat(lateAfter(20, 30)).isEqualTo(ofMillis(60));
  }

  @Test
  void readsThatWaitedForAnElectionCountOnlyUntilAQuickOneFollows() {
    lateAfter(100, 1);

    assertThat(lateAfter(20, 2_000)).isEqualTo(Duration.ofSeconds(4));
    assertThat(lateAfter(1, 1)).isEqualTo(ofMillis(500));
  }
}
