package dev.rondo.etcd.testing;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PatienceTest {
  @Test
  void isTheDefaultAwaitilityTimeout() {
    AtomicLong limit = new AtomicLong();

    await()
        .conditionEvaluationListener(
            state -> limit.set(state.getElapsedTimeInMS() + state.getRemainingTimeInMS()))
        .until(() -> true);

    assertThat(Duration.ofMillis(limit.get())).isEqualTo(PATIENCE);
  }
}
