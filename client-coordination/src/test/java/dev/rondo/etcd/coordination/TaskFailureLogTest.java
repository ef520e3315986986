package dev.rondo.etcd.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.coordination.Election.LeaderTask;
import dev.rondo.etcd.simulation.ApplicationThread;
import dev.rondo.etcd.simulation.member.SimulatedMember;
import dev.rondo.etcd.simulation.network.NetworkLink;
import dev.rondo.etcd.testing.CapturedLog;
import java.io.IOException;
import java.lang.reflect.UndeclaredThrowableException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that exceptions from a leader's task or from a loss listener are logged. */
class TaskFailureLogTest extends TwoProcesses {
  private static final String MESSAGE = "payment 17 was sent but not recorded";

  @RegisterExtension final CapturedLog log = new CapturedLog();

  /**
   * Returns failures that combine an application exception with an {@code EtcdException} or an
   * {@code InterruptedException}. The application exception is the outermost one, the cause, or a
   * suppressed exception.
   */
  static List<Exception> failures() {
    return List.of(
        new IllegalStateException(MESSAGE, failure(Code.LEASE_NOT_FOUND, null)),
        new IOException(MESSAGE, failure(Code.UNAVAILABLE, null)),
        new CompletionException(MESSAGE, failure(Code.GUARD_FAILED, null)),
        new IllegalStateException(MESSAGE, new InterruptedException()),
        failure(Code.GUARD_FAILED, new IllegalStateException(MESSAGE)),
        failure(Code.CANCELLED, new IllegalStateException(MESSAGE)),
        withFailedClose(failure(Code.UNAVAILABLE, null)),
        withFailedClose(failure(Code.GUARD_FAILED, null)),
        withFailedClose(new InterruptedException()));
  }

  @ParameterizedTest
  @MethodSource("failures")
  void logsWhatATaskThrowsWhileItLeads(Exception thrown) {
    Campaign campaign =
        start(
            leadership -> {
              throw thrown;
            });

    cluster.advance(MOMENT);
    campaign.close();

    assertLoggedInFull();
  }

  @ParameterizedTest
  @MethodSource("failures")
  void logsWhatATaskThrowsWhenItsCampaignCloses(Exception thrown) {
    Campaign campaign = startThrowingOnInterrupt(interrupt -> thrown);
    cluster.advance(MOMENT);

    campaign.close();

    assertLoggedInFull();
  }

  @ParameterizedTest
  @MethodSource("failures")
  void logsWhatALossListenerThrows(Exception thrown) {
    first.lock("a").acquire(FOREVER).onLoss(() -> throwUnchecked(thrown));

    kv.delete(KeyRange.prefix("a/"));
    cluster.advance(TTL);

    assertLoggedInFull();
  }

  @Test
  void doesNotLogAnInterruptThatAProxyHasWrapped() {
    Campaign campaign = startThrowingOnInterrupt(UndeclaredThrowableException::new);
    cluster.advance(MOMENT);

    campaign.close();

    assertThat(log.text()).doesNotContain("has failed");
  }

  @Test
  void leadRepeatedlyLogsAnErrorAndThrowsIt() {
    var error = new AssertionError(MESSAGE);
    LeaderTask<RuntimeException> task =
        leadership -> {
          throw error;
        };

    assertThatThrownBy(() -> first.election("a").leadRepeatedly("first", task)).isSameAs(error);

    assertLoggedInFull();
  }

  @Test
  void logsAnOutageInOneLineEvenIfAFutureHasWrappedIt() {
    Campaign campaign =
        start(
            leadership -> {
              throw new CompletionException(failure(Code.UNAVAILABLE, new IOException("reset")));
            });

    cluster.advance(MOMENT);
    campaign.close();

    assertThat(log.text()).contains("the leader's task has failed").doesNotContain("\tat ");
  }

  @Test
  void logsAnOutageInOneLineEvenIfTheCallWasRetried() {
    var suppressed = new CompletableFuture<List<Throwable>>();
    Campaign campaign =
        start(
            leadership -> {
              cluster.members().forEach(SimulatedMember::isolate);
              process.after(MOMENT, () -> process.links().forEach(NetworkLink::cut));
              try {
                leadership.kv().with(call -> call.timeout(Duration.ofSeconds(5))).get("key");
              } catch (EtcdException e) {
                suppressed.complete(List.of(e.getSuppressed()));
                throw e;
              }
            });

    assertThat(cluster.await(suppressed)).isNotEmpty();
    campaign.close();

    assertThat(log.text()).contains("the leader's task has failed").doesNotContain("\tat ");
  }

  private Campaign start(LeaderTask<?> task) {
    return first
        .election("a")
        .startCampaign("first", task, ApplicationThread.executor(cluster.loop(), process));
  }

  private Campaign startThrowingOnInterrupt(Function<InterruptedException, Exception> failure) {
    return start(
        leadership -> {
          try {
            Calls.over(connection).scheduler().sleep(FOREVER);
          } catch (InterruptedException e) {
            throw failure.apply(e);
          }
        });
  }

  private void assertLoggedInFull() {
    assertThat(log.text()).contains(": " + MESSAGE, "(TaskFailureLogTest.java:");
  }

  private static EtcdException failure(Code code, @Nullable Throwable cause) {
    return EtcdException.of(code, code.outcome(), "put", "failed", cause);
  }

  private static Exception withFailedClose(Exception first) {
    first.addSuppressed(new IllegalStateException(MESSAGE));
    return first;
  }

  /** Throws a checked exception without declaring it, as Kotlin does. */
  @SuppressWarnings("unchecked")
  private static <E extends Exception> void throwUnchecked(Exception thrown) throws E {
    throw (E) thrown;
  }
}
