package dev.rondo.etcd.jetcd.call;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpc;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes the calls of a jetcd client, and returns futures that behave like jetcd's. Immutable.
 *
 * @param direct makes the underlying calls. Their futures complete on I/O threads, so they must not
 *     be handed to the application.
 * @param executor runs the callbacks of the application's futures
 * @param style determines the exceptions with which those futures fail
 * @param isClosed tells whether the jetcd client is closed. Its connection may still be open.
 * @param barrier delays calls until earlier watches have been created, or null if these calls do
 *     not wait for watches
 * @param leaderless fails calls that have waited too long for a leader, or null if these calls wait
 *     for a leader until their timeout
 */
public record JetcdCalls(
    Calls direct,
    Executor executor,
    FailureStyle style,
    BooleanSupplier isClosed,
    @Nullable WatchBarrier barrier,
    @Nullable LeaderlessLimit leaderless) {
  /** Stands for "no timeout". It is the longest timeout that a call can have. */
  public static final Duration NO_TIMEOUT = Duration.ofDays(365);

  /** Clamps {@code wanted} to the valid range for timeouts, from 1 ms to {@link #NO_TIMEOUT}. */
  public static Duration validTimeout(Duration wanted) {
    return Collections.min(
        List.of(NO_TIMEOUT, Collections.max(List.of(Duration.ofMillis(1), wanted))));
  }

  /** Returns a copy whose calls report their failures in the given style. */
  public JetcdCalls failingAs(FailureStyle other) {
    return new JetcdCalls(direct, executor, other, isClosed, barrier, leaderless);
  }

  /** Returns a copy whose calls wait until earlier watches have been created. */
  public JetcdCalls behind(WatchBarrier watches) {
    return new JetcdCalls(direct, executor, style, isClosed, watches, leaderless);
  }

  /** Returns a copy with changed call settings. */
  public JetcdCalls with(Consumer<CallSettings.Builder> changes) {
    Calls changed = direct.with(direct.settings().with(changes));
    return new JetcdCalls(changed, executor, style, isClosed, barrier, leaderless);
  }

  /** Returns a copy whose calls have no timeout, and wait for a leader without a limit. */
  public JetcdCalls withoutTimeout() {
    return with(call -> call.timeout(NO_TIMEOUT)).evenIfLeaderless();
  }

  /** Returns a copy to whose calls the {@link LeaderlessLimit} does not apply. */
  public JetcdCalls evenIfLeaderless() {
    return new JetcdCalls(direct, executor, style, isClosed, barrier, null);
  }

  /**
   * Runs {@code task} on the executor {@code on} after {@code delay}, or earlier if the connection
   * is closed.
   */
  public void after(Duration delay, Executor on, Runnable task) {
    direct.scheduler().afterOrAtClose(delay, () -> on.execute(task));
  }

  /** Returns the executor for the connection's own threads. Tasks on it may block. */
  public Executor threads() {
    return direct.background().executor();
  }

  /**
   * Returns these call settings for use with one of Rondo's own clients, such as {@code KvClient}.
   * That client's callbacks then run on {@link #threads}.
   */
  public CallSettings forClients() {
    // Setting the default executor explicitly would cost an extra thread hand-off.
    boolean isDefault = direct.executor().equals(threads());
    return isDefault ? direct.settings() : direct.settings().with(call -> call.executor(threads()));
  }

  /** Calls {@code rpc}, and returns the future to hand to the application. */
  public <Q, R, T> CompletableFuture<T> call(Rpc<Q, R> rpc, Q request, Function<R, T> result) {
    return start(() -> direct.call(rpc, request, result));
  }

  /**
   * Starts an operation, and returns the future to hand to the application. The future fails if the
   * client is closed.
   */
  public <T> CompletableFuture<T> start(Supplier<CompletableFuture<T>> operation) {
    return forApplication(startAfterEarlierWatches(operation));
  }

  /**
   * Like {@link #start}, but the operation continues if the application cancels or completes the
   * future.
   */
  public <T> CompletableFuture<T> startUncancellable(Supplier<CompletableFuture<T>> operation) {
    return forApplication(startAfterEarlierWatches(operation).copy());
  }

  private <T> CompletableFuture<T> startAfterEarlierWatches(
      Supplier<CompletableFuture<T>> operation) {
    if (isClosed.getAsBoolean()) {
      return CompletableFuture.failedFuture(closed());
    }
    return barrier == null ? operation.get() : barrier.pass(operation, direct.settings().timeout());
  }

  private <T> CompletableFuture<T> forApplication(CompletableFuture<T> call) {
    JetcdFuture<T> future = JetcdFuture.of(call, style, executor, direct.scheduler());
    if (leaderless != null) {
      leaderless.add(future, call);
    }
    return future;
  }

  /** Returns the exception for an operation that fails because the client is closed. */
  public static EtcdException closed() {
    return refusal(Code.CLOSED, "call", "the client is closed");
  }

  /**
   * Returns an exception for a failure that the bridge itself raises, rather than a server. Its
   * outcome is {@code NOT_APPLIED}.
   */
  public static EtcdException refusal(Code code, String operation, String reason) {
    return EtcdException.of(code, WriteOutcome.NOT_APPLIED, operation, reason, null);
  }
}
