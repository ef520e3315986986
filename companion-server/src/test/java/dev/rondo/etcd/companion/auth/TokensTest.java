package dev.rondo.etcd.companion.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class TokensTest {
  private static final SimpleToken FIRST = SimpleToken.parse("first.1");
  private static final SimpleToken SECOND = SimpleToken.parse("second.2");

  private final AtomicLong seconds = new AtomicLong();
  private final Tokens tokens =
      new Tokens(Duration.ofSeconds(10), () -> TimeUnit.SECONDS.toNanos(seconds.get()));

  @Test
  void aTokenExpiresOneTtlAfterItsLastUse() {
    tokens.add(FIRST, "alice");
    tokens.add(SECOND, "bob");

    seconds.set(9);
    assertThat(tokens.use(FIRST)).contains("alice");
    seconds.set(18);
    assertThat(tokens.use(SECOND)).isEmpty();
    assertThat(tokens.use(FIRST)).contains("alice");
    seconds.set(28);
    assertThat(tokens.use(FIRST)).isEmpty();
  }

  @Test
  void forgettingTokensAlsoCoversAnEarlierLoginThatIsAppliedLater() {
    tokens.forgetThrough(1);

    tokens.add(FIRST, "alice");
    tokens.add(SECOND, "bob");

    assertThat(tokens.use(FIRST)).isEmpty();
    assertThat(tokens.use(SECOND)).contains("bob");
  }
}
