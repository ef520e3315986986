package dev.rondo.etcd.balancer.health;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests how long a request may take to arrive. */
class RequestThroughputTest {
  private static final int MEGABYTE = 1_000_000;

  private final RequestThroughput rate = new RequestThroughput();

  @Test
  void allowsForOneMegabitASecondAtFirst() {
    assertThat(ticks(MEGABYTE)).isEqualTo(3 * 160);
    assertThat(ticks(100)).isZero();
  }

  @Test
  void learnsThatTheNetworkIsFast() {
    for (int i = 0; i < 10; i++) {
      arrived(MEGABYTE, MEGABYTE, 0);
    }

    assertThat(ticks(MEGABYTE)).isLessThanOrEqualTo(3);
  }

  @Test
  void learnsAtOnceThatItIsSlow() {
    for (int i = 0; i < 10; i++) {
      arrived(MEGABYTE, MEGABYTE, 0);
    }

    arrived(MEGABYTE, MEGABYTE, 20);

    assertThat(ticks(MEGABYTE)).isEqualTo(3 * 20);
  }

  @Test
  void beginsAnewAfterItWasWrong() {
    arrived(MEGABYTE, MEGABYTE, 0);

    rate.requestLost(MEGABYTE);

    assertThat(ticks(MEGABYTE)).isEqualTo(3 * 160);
  }

  @Test
  void isNotWrongBecauseAMemberIsGoneThatGotSmallRequests() {
    arrived(MEGABYTE, MEGABYTE, 0);
    int before = ticks(MEGABYTE);

    rate.requestLost(100);

    assertThat(ticks(MEGABYTE)).isEqualTo(before);
  }

  @Test
  void knowsThatRequestsShareTheWay() {
    arrived(MEGABYTE, 10 * MEGABYTE, 40);
    arrived(MEGABYTE, 10 * MEGABYTE, 1_600);

    assertThat(ticks(10 * MEGABYTE)).isEqualTo(3 * 1_600);
  }

  @Test
  void takesNothingFromSmallRequests() {
    arrived(100, 100, 0);

    assertThat(ticks(MEGABYTE)).isEqualTo(3 * 160);
  }

  private void arrived(int bytes, long inFlight, int ticks) {
    rate.setBytesInFlight(inFlight);
    rate.requestArrived(bytes, ticks);
  }

  private int ticks(long inFlight) {
    rate.setBytesInFlight(inFlight);
    return rate.ticksInFlight();
  }
}
