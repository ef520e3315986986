package dev.rondo.etcd.balancer.channel;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests when {@link PeriodicRefresh} repeats its request. */
class PeriodicRefreshTest {
  private static final Duration IN_TROUBLE = Duration.ofSeconds(5);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final List<Integer> asked = new ArrayList<>(); // the time of each request, in seconds
  private final Queue<CompletableFuture<Duration>> answers = new ArrayDeque<>();
  private int second;
  private final PeriodicRefresh refresh = new PeriodicRefresh(IN_TROUBLE, this::ask, nanos());

  private CompletableFuture<Duration> ask() {
    asked.add(second);
    CompletableFuture<Duration> answer = new CompletableFuture<>();
    answers.add(answer);
    return answer;
  }

  private long nanos() {
    return Duration.ofSeconds(second).toNanos();
  }

  private void answer(Duration next) {
    answers.remove().complete(next);
  }

  /** Updates the refresh now, and then once a second until the clock reaches second {@code end}. */
  private void until(int end, boolean isDisconnected) {
    refresh.update(isDisconnected, nanos());
    while (second < end) {
      second++;
      refresh.update(isDisconnected, nanos());
    }
  }

  @Test
  void refreshesWhenTheLastResultExpires() {
    until(0, false);
    answer(MINUTE);

    until(59, false);
    assertThat(asked).containsExactly(0);
    until(60, false);

    assertThat(asked).containsExactly(0, 60);
  }

  @Test
  void startsNoRefreshWhileAnotherIsInFlight() {
    until(3600, true);

    assertThat(asked).containsExactly(0);
  }

  @Test
  void refreshesAtOnceOnADisconnectIfTheLastRefreshIsNotRecent() {
    until(0, false);
    answer(MINUTE);
    until(20, false);

    until(20, true);

    assertThat(asked).containsExactly(0, 20);
  }

  @Test
  void refreshesEveryFiveSecondsWhileDisconnected() {
    until(0, false);
    answer(MINUTE);
    for (int end = 5; end <= 15; end += 5) {
      until(end, true);
      answer(MINUTE);
    }

    until(30, false);

    assertThat(asked).containsExactly(0, 5, 10, 15);
  }
}
