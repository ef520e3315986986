package dev.rondo.etcd.balancer.health;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.balancer.member.FakeConnections;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests for how long an unanswered quorum probe counts against its member. */
class ConfirmationsTest {
  private final FakeConnections fakes = new FakeConnections();
  private final MemberHealth health = new MemberHealth(fakes.newContext(() -> {}));

  @ParameterizedTest
  @CsvSource({"0, 100", "10, 90", "49, 51"})
  void aProbeBetweenTwoTicksIsNotChargedTheWholeTick(int sentAt, int expected) {
    health.clock().start();
    fakes.time.advance(ofMillis(sentAt));

    health.confirmations().probeStarted();
    fakes.time.advance(ofMillis(100 - sentAt));

    assertThat(Duration.ofNanos(health.confirmations().take().awaitedFor()))
        .isEqualTo(ofMillis(expected));
  }
}
