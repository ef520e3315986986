package dev.rondo.etcd.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.OutageWait;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RevocationWaitTest {
  private final RenewerFixture given = new RenewerFixture();
  private final OutageWait waits = given.renewer.revocationWait();
  private final CompletableFuture<Void> revocation = new CompletableFuture<>();

  /**
   * Each character of {@code states} stands for 450 ms in which the cluster is up (+) or down (-).
   */
  @ParameterizedTest
  @CsvSource({
    "----, false",
    "-----, true",
    "++++++++++, false",
    "+++++----, false",
    "+++++-----, true",
    "----+----, false"
  })
  void stopsWaitingAfterTwoSecondsOfContinuousOutage(String states, boolean hasEnded) {
    var wait = waits.start(revocation);

    pass(states);

    assertThat(wait.isDone()).isEqualTo(hasEnded);
    assertThat(revocation).isNotDone();
  }

  @ParameterizedTest
  @CsvSource({"false, -, true", "false, +, false", "true, -, false"})
  void waitsOnlyOnceForEachOutage(boolean isFirstRevoked, String states, boolean hasEnded) {
    var unused = waits.start(revocation);
    pass("-----");
    if (isFirstRevoked) {
      revocation.complete(null);
    }

    var next = waits.start(new CompletableFuture<>());
    pass(states);

    assertThat(next.isDone()).isEqualTo(hasEnded);
  }

  private void pass(String states) {
    for (int i = 0; i < states.length(); i++) {
      given.server.reportsOutage = states.charAt(i) == '-';
      given.advance(Duration.ofMillis(450));
    }
  }
}
