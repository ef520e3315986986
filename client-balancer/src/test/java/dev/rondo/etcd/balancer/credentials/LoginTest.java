package dev.rondo.etcd.balancer.credentials;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.runtime.ExecutorScheduler;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.testing.FakeTime;
import io.grpc.Metadata;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests {@link Login} on fake time. Each test supplies the responses to the login requests. */
class LoginTest {

  private final FakeTime time = new FakeTime();
  private final Scheduler scheduler = new ExecutorScheduler(time, time::nanoTime, () -> 0);
  private final FakeAuthenticator fakeAuthenticator = new FakeAuthenticator();
  private final Login login =
      new Login(fakeAuthenticator, LoginRules.FIXED_PASSWORD, scheduler, () -> {});

  private static EtcdException failure(Code code) {
    return EtcdException.of(
        code, WriteOutcome.NOT_APPLIED, new EtcdException.Call("login", null, 1), "no", null);
  }

  /** Returns the token's text as it appears in a call's headers. */
  private static String shown(Token token) {
    Metadata headers = new Metadata();
    token.addTo(headers);
    return headers.get(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER));
  }

  private Token loggedIn(String text) {
    var token = login.next();
    fakeAuthenticator.answer(text);
    return token.join();
  }

  @Test
  void doesNotLogInUntilATokenIsRequested() {
    assertThat(login.current()).isNull();
    assertThat(fakeAuthenticator.asked).isEmpty();
  }

  @Test
  void allWaitingCallersShareOneLogin() {
    var first = login.next();
    var second = login.next();
    var third = login.next();

    second.cancel(true);
    fakeAuthenticator.answer("t1");

    assertThat(fakeAuthenticator.asked).hasSize(1);
    assertThat(first.join()).isSameAs(third.join()).isSameAs(login.current());
    assertThat(shown(first.join())).isEqualTo("t1");
    assertThat(login.next().join()).isSameAs(first.join());
  }

  @Test
  void aRefusedTokenIsRenewedOnceForAll() {
    Token old = loggedIn("t1");
    time.advance(Duration.ofSeconds(1));

    login.refused(old);
    assertThat(login.current()).isNull();
    var next = login.next();
    login.refused(old);
    var another = login.next();
    fakeAuthenticator.answer("t2");

    assertThat(fakeAuthenticator.asked).hasSize(2);
    assertThat(shown(next.join())).isEqualTo("t2");
    assertThat(another.join()).isSameAs(next.join());
  }

  @Test
  void aLateRejectionOfAnOldTokenKeepsTheNewToken() {
    Token old = loggedIn("same");
    time.advance(Duration.ofSeconds(1));
    login.refused(old);
    Token fresh = loggedIn("same");

    login.refused(old);

    assertThat(login.current()).isSameAs(fresh);
    assertThat(fakeAuthenticator.asked).hasSize(2);
  }

  @Test
  void loginsAreAtLeast100MillisecondsApart() {
    login.refused(loggedIn("t1"));

    var next = login.next();
    time.advance(Duration.ofMillis(99));
    assertThat(fakeAuthenticator.asked).hasSize(1);
    time.advance(Duration.ofMillis(1));

    assertThat(fakeAuthenticator.asked).hasSize(2);
    fakeAuthenticator.answer("t2");
    assertThat(shown(next.join())).isEqualTo("t2");
  }

  @Test
  void aRejectedLoginFailsWaitingCallersAndNewCallersForHalfASecond() {
    var first = login.next();
    var second = login.next();
    EtcdException refusal = failure(Code.AUTH_FAILED);
    fakeAuthenticator.fail(refusal);

    for (var waiting : List.of(first, second, login.next())) {
      assertThatThrownBy(waiting::join).hasRootCause(refusal);
    }
    time.advance(Duration.ofMillis(499));
    assertThat(login.next()).isCompletedExceptionally();
    assertThat(fakeAuthenticator.asked).hasSize(1);
    time.advance(Duration.ofMillis(1));

    assertThat(shown(loggedIn("t1"))).isEqualTo("t1");
    assertThat(fakeAuthenticator.asked).hasSize(2);
  }

  @Test
  void callsShareTheLoginThatFollowsARefusal() {
    var unused = login.next();
    fakeAuthenticator.fail(failure(Code.AUTH_FAILED));
    time.advance(Duration.ofMillis(500));

    var first = login.next();
    var second = login.next();
    fakeAuthenticator.answer("t1");

    assertThat(second).isCompletedWithValue(first.join());
  }

  @Test
  void anUnansweredLoginIsRetriedForTheNextCaller() {
    for (Code code : List.of(Code.UNAVAILABLE, Code.DEADLINE_EXCEEDED)) {
      var waiting = login.next();
      fakeAuthenticator.fail(failure(code));
      assertThat(waiting).isCompletedExceptionally();
      time.advance(Duration.ofMillis(code == Code.UNAVAILABLE ? 100 : 500));
    }

    var waiting = login.next();

    assertThat(fakeAuthenticator.asked).hasSize(3);
    assertThat(waiting).isNotDone();
  }

  @ParameterizedTest
  @EnumSource(names = {"AUTH_FAILED", "TIMEOUT", "DEADLINE_EXCEEDED"})
  void backsOffAfterFailedLogins(Code code) {
    var rotating = new Login(fakeAuthenticator, LoginRules.ROTATING_PASSWORD, scheduler, () -> {});
    var unused = rotating.next();

    for (int millis : List.of(500, 1_000, 2_000, 4_000, 8_000, 8_000)) {
      int logins = fakeAuthenticator.asked.size();
      fakeAuthenticator.fail(failure(code));
      unused = rotating.next();

      time.advance(Duration.ofMillis(millis - 1));
      assertThat(fakeAuthenticator.asked).hasSize(logins);
      time.advance(Duration.ofMillis(1));
      assertThat(fakeAuthenticator.asked).hasSize(logins + 1);
    }
  }

  @Test
  void eachLoginThatTimesOutGivesTheNextOneMoreTime() {
    for (int i = 0; i < 3; i++) {
      var unused = login.next();
      fakeAuthenticator.fail(failure(Code.DEADLINE_EXCEEDED));
      time.advance(Duration.ofSeconds(8));
    }

    assertThat(fakeAuthenticator.timeouts)
        .map(Duration::toSeconds)
        .containsExactly(120L, 240L, 240L);
  }

  @Test
  void usesNoTokenWhileAuthIsDisabledAndLogsInOnceATokenIsRequired() {
    var waiting = login.next();
    fakeAuthenticator.fail(failure(Code.AUTH_NOT_ENABLED));
    Token none = waiting.join();

    assertThat(shown(none)).isNull();
    assertThat(login.current()).isSameAs(none);
    time.advance(Duration.ofSeconds(1));
    login.refused(none);

    assertThat(shown(loggedIn("t1"))).isEqualTo("t1");
  }

  @Test
  void closeFailsWaitingCallersDropsTheTokenAndClosesTheAuthenticator() {
    shown(loggedIn("t1"));
    time.advance(Duration.ofSeconds(1));
    login.refused(Objects.requireNonNull(login.current()));
    var waiting = login.next();

    login.close();
    fakeAuthenticator.answer("late");

    assertThatThrownBy(waiting::join).hasRootCauseInstanceOf(CancellationException.class);
    assertThat(fakeAuthenticator.isClosed).isTrue();
    assertThat(login.current()).isNull();
    assertThat(login.next()).isCompletedExceptionally();
    assertThat(time.waiting()).isZero();
  }

  @Test
  void retriesARejectedRotatingPasswordWhileACallerIsWaiting() {
    var rotating = new Login(fakeAuthenticator, LoginRules.ROTATING_PASSWORD, scheduler, () -> {});
    var waiting = rotating.next();

    fakeAuthenticator.fail(failure(Code.AUTH_FAILED));
    var later = rotating.next();
    time.advance(Duration.ofMillis(499));
    assertThat(fakeAuthenticator.asked).hasSize(1);
    time.advance(Duration.ofMillis(1));

    assertThat(fakeAuthenticator.asked).hasSize(2);
    assertThat(List.of(waiting, later)).noneMatch(CompletableFuture::isDone);
    waiting.cancel(false);
    later.cancel(false);
    fakeAuthenticator.fail(failure(Code.AUTH_FAILED));
    assertThat(time.waiting()).isZero();
  }

  @Test
  void aSupplierThatTakesTooLongIsInterrupted() {
    Supplier<Boolean> slow =
        () -> {
          time.advance(CredentialsReader.TIMEOUT);
          return Thread.currentThread().isInterrupted();
        };

    var wasInterrupted = new CredentialsReader<>(slow, Runnable::run, scheduler).read();

    assertThat(wasInterrupted).isCompletedWithValue(true);
    assertThat(Thread.interrupted()).as("the thread after the read").isFalse();
  }

  /** Leaves each login request pending until the test responds to it. */
  private final class FakeAuthenticator implements Login.Authenticator {
    private final List<CompletableFuture<Token>> asked = new ArrayList<>();
    private final List<Duration> timeouts = new ArrayList<>();
    private boolean isClosed;

    @Override
    public CompletableFuture<Token> authenticate(Duration timeout) {
      timeouts.add(timeout);
      CompletableFuture<Token> answer = new CompletableFuture<>();
      asked.add(answer);
      return answer;
    }

    void answer(String token) {
      asked.get(asked.size() - 1).complete(Token.issued(token, null, scheduler));
    }

    void fail(EtcdException failure) {
      asked.get(asked.size() - 1).completeExceptionally(failure);
    }

    @Override
    public void close() {
      isClosed = true;
    }
  }
}
