package dev.rondo.etcd.balancer.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class LeaderTrackerTest {
  private static final MemberReport FIRST_LEADS =
      new MemberReport(1, 1, 2, 1, false, "", "", List.of());
  private static final MemberReport SECOND_LEADS =
      new MemberReport(1, 2, 2, 2, false, "", "", List.of());

  @Test
  void acceptsADifferentLeaderInTheSameTermOnlyOnceAfterADisconnect() {
    LeaderTracker tracker = new LeaderTracker();
    tracker.reportReceived(FIRST_LEADS);
    assertThat(tracker.reportReceived(SECOND_LEADS)).isFalse();

    tracker.memberDisconnected(null);

    assertThat(tracker.reportReceived(SECOND_LEADS)).isTrue();
    assertThat(tracker.reportReceived(FIRST_LEADS)).isFalse();
    assertThat(tracker.leaderId()).isEqualTo(2);
  }
}
