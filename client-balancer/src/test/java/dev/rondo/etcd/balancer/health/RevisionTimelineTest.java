package dev.rondo.etcd.balancer.health;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RevisionTimelineTest {
  private final RevisionTimeline timeline = new RevisionTimeline();

  @Test
  void datesARevisionBetweenTheLastSampleBelowItAndTheFirstThatReachesIt() {
    timeline.add(10, 5);
    timeline.add(20, 5);
    timeline.add(30, 7);
    timeline.add(40, 7);

    assertThat(timeline.before(5)).isEmpty();
    assertThat(timeline.before(7)).hasValue(20);
    assertThat(timeline.hadReached(7, 29)).isFalse();
    assertThat(timeline.hadReached(7, 30)).isTrue();
    assertThat(timeline.hadReached(8, 50)).isFalse();
  }

  @Test
  void keepsFewSamplesAndOverestimatesAnAgeByAtMostAnEighth() {
    long now = 100_000;

    for (long time = 0; time <= now; time++) {
      timeline.add(time, time);
    }

    assertThat(timeline.size()).isLessThan(200);
    for (long age = 0; age <= now; age += 1 + age / 100) {
      assertThat(now - timeline.before(now - age + 1).orElseThrow()).isBetween(age, age + age / 8);
    }
  }

  @Test
  void ignoresSamplesFromBeforeARestore() {
    timeline.add(10, 100);

    timeline.add(20, 40);
    timeline.add(30, 50);

    assertThat(timeline.before(50)).hasValue(20);
    assertThat(timeline.hadReached(40, 10)).isFalse();
  }
}
