package dev.rondo.etcd.balancer.call;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.WriteOutcome;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FailedAttemptsTest {
  private static AttemptFailure failure() {
    return AttemptFailure.withoutToken(Code.UNAVAILABLE, "failed");
  }

  @Test
  void anUnknownOutcomeOutlastsLaterRefusals() {
    AttemptFailure refusal = failure();

    FailedAttempts failures =
        FailedAttempts.NONE
            .with(failure(), WriteOutcome.UNKNOWN)
            .with(refusal, WriteOutcome.NOT_APPLIED);

    assertThat(failures.outcome()).isEqualTo(WriteOutcome.UNKNOWN);
    assertThat(failures.last()).isSameAs(refusal);
  }

  @Test
  void onlyTheFirstEightRetriedFailuresAreKept() {
    List<AttemptFailure> all = Stream.generate(FailedAttemptsTest::failure).limit(10).toList();

    FailedAttempts failures = FailedAttempts.NONE;
    for (AttemptFailure each : all) {
      failures = failures.withRetryAfter(each);
    }

    assertThat(failures.retried()).isEqualTo(all.subList(0, 8));
  }
}
