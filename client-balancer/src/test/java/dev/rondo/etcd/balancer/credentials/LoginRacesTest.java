package dev.rondo.etcd.balancer.credentials;

import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.runtime.ExecutorScheduler;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.testing.FakeTime;
import dev.rondo.etcd.testing.races.Races;
import dev.rondo.etcd.testing.run.FullRun;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jetbrains.lincheck.datastructures.Validate;
import org.junit.jupiter.api.Test;

/**
 * Tests races in {@link Login}: concurrent calls share one login, no call waits forever, and no
 * token is kept after the close.
 */
@FullRun.Heavy
public class LoginRacesTest {
  private final EtcdException wrongPassword =
      EtcdException.of(Code.AUTH_FAILED, WriteOutcome.NOT_APPLIED, "login", "refused", null);

  private final FakeTime time = new FakeTime();
  private final Scheduler scheduler = new ExecutorScheduler(time, time::nanoTime, () -> 0);
  private final Token expired = Token.none(scheduler);
  private final Token fresh = Token.none(scheduler);
  private final CompletableFuture<Token> response = new CompletableFuture<>();
  private final AtomicInteger logins = new AtomicInteger();
  private final Queue<CompletableFuture<Token>> calls = new ConcurrentLinkedQueue<>();
  private final Login login =
      new Login(new ExpiringAuthenticator(), LoginRules.FIXED_PASSWORD, scheduler, () -> {});
  private volatile boolean isClosed;

  public LoginRacesTest() {
    login.next().join();
    time.advance(Duration.ofMinutes(5));
  }

  @Test
  void callsWhoseTokenIsRefusedShareOneLogin() {
    Races.explore(getClass(), 500, "renew", "renewAndAccept");
  }

  @Test
  void aRefusedLoginFailsAllCallsAndIsNotRepeated() {
    Races.explore(getClass(), 300, "renew", "renewAndRefuse");
  }

  @Test
  void closeReleasesAllCallsThatWaitForALogin() {
    Races.explore(getClass(), 300, "renew", "close");
  }

  @Test
  void aTokenThatArrivesDuringTheCloseIsNotKept() {
    Races.explore(getClass(), 300, "renewAndAccept", "close");
  }

  public void renew() {
    login.refused(expired);
    calls.add(login.next());
  }

  public void renewAndAccept() {
    renew();
    response.complete(fresh);
  }

  public void renewAndRefuse() {
    renew();
    response.completeExceptionally(wrongPassword);
  }

  public void close() {
    isClosed = true;
    login.close();
  }

  @Validate
  public void validate() {
    boolean hasToken = !isClosed && !response.isCompletedExceptionally();
    assertSame(hasToken ? fresh : null, login.current());
    assertTrue(logins.get() + time.waiting() <= 2, "at most one more login is sent or scheduled");
    for (CompletableFuture<Token> call : calls) {
      assertTrue(call.isDone(), "no call waits");
      if (hasToken || !call.isCompletedExceptionally()) {
        assertSame(fresh, call.join());
      }
    }
  }

  /** Answers the first login immediately, with the token that the tests then report as rejected. */
  private final class ExpiringAuthenticator implements Login.Authenticator {
    @Override
    public CompletableFuture<Token> authenticate(Duration timeout) {
      return logins.incrementAndGet() == 1 ? CompletableFuture.completedFuture(expired) : response;
    }

    @Override
    public void close() {}
  }
}
