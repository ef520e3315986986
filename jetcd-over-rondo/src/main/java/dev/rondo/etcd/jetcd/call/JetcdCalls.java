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
 * The calls of one of jetcd's clients. Immutable.
 *
 * @param direct calls whose futures complete on I/O threads, which programs must not see
 * @param executor runs the callbacks of futures
 * @param isClosed whether the client is closed, although its connection may be open
 * @param barrier holds these calls back; null if they do not wait for watches
 * @param leaderless ends these calls; null if they wait for a leader until their timeout
 */
public record JetcdCalls(
    Calls direct,
    Executor executor,
    FailureStyle style,
    BooleanSupplier isClosed,
    @Nullable WatchBarrier barrier,
    @Nullable LeaderlessLimit leaderless) {
  /** The longest timeout that a call can have. */
  public static final Duration NO_TIMEOUT = Duration.ofDays(365);

  /** Returns the timeout nearest to {@code wanted} that a call can have. */
  public static Duration validTimeout(Duration wanted) {
    return Collections.min(
        List.of(NO_TIMEOUT, Collections.max(List.of(Duration.ofMillis(1), wanted))));
  }

  /** Returns calls that fail with other exceptions. */
  public JetcdCalls failingAs(FailureStyle other) {
    return new JetcdCalls(direct, executor, other, isClosed, barrier, leaderless);
  }

  /** Returns calls that wait for earlier watches. */
  public JetcdCalls behind(WatchBarrier watches) {
    return new JetcdCalls(direct, executor, style, isClosed, watches, leaderless);
  }

  /** Returns calls with other settings. */
  public JetcdCalls with(Consumer<CallSettings.Builder> changes) {
    Calls changed = direct.with(direct.settings().with(changes));
    return new JetcdCalls(changed, executor, style, isClosed, barrier, leaderless);
  }

  /** Returns calls that take as long as they take. */
  public JetcdCalls withoutTimeout() {
    return with(call -> call.timeout(NO_TIMEOUT)).evenIfLeaderless();
  }

  /** Returns calls that go on however long the cluster has no leader. */
  public JetcdCalls evenIfLeaderless() {
    return new JetcdCalls(direct, executor, style, isClosed, barrier, null);
  }

  /** Gives {@code task} to {@code on} after {@code delay}, or when the connection is closed. */
  public void after(Duration delay, Executor on, Runnable task) {
    direct.scheduler().afterOrAtClose(delay, () -> on.execute(task));
  }

  /** Returns the connection's own threads, which may block. */
  public Executor threads() {
    return direct.background().executor();
  }

  /** Returns these settings for a client of Rondo, whose callbacks then run on {@link #threads}. */
  public CallSettings forClients() {
    boolean isDefault = direct.executor().equals(threads()); // naming it would cost a hand-over
    return isDefault ? direct.settings() : direct.settings().with(call -> call.executor(threads()));
  }

  /** Calls {@code rpc}, and returns the future for the program. */
  public <Q, R, T> CompletableFuture<T> call(Rpc<Q, R> rpc, Q request, Function<R, T> result) {
    return start(() -> direct.call(rpc, request, result));
  }

  /** Starts an operation unless the client is closed, and returns the future for the program. */
  public <T> CompletableFuture<T> start(Supplier<CompletableFuture<T>> operation) {
    return forProgram(inTurn(operation));
  }

  /** As {@link #start}, but the operation goes on if the program ends the future. */
  public <T> CompletableFuture<T> startUncancellable(Supplier<CompletableFuture<T>> operation) {
    return forProgram(inTurn(operation).copy());
  }

  private <T> CompletableFuture<T> inTurn(Supplier<CompletableFuture<T>> operation) {
    if (isClosed.getAsBoolean()) {
      return CompletableFuture.failedFuture(closed());
    }
    return barrier == null ? operation.get() : barrier.pass(operation, direct.settings().timeout());
  }

  private <T> CompletableFuture<T> forProgram(CompletableFuture<T> call) {
    JetcdFuture<T> future = JetcdFuture.of(call, style, executor, direct.scheduler());
    if (leaderless != null) {
      leaderless.add(future, call);
    }
    return future;
  }

  /** Returns the failure of what a closed client does not do. */
  public static EtcdException closed() {
    return refusal(Code.CLOSED, "call", "the client is closed");
  }

  /** Returns a failure for which no server was asked. */
  public static EtcdException refusal(Code code, String operation, String reason) {
    return EtcdException.of(code, WriteOutcome.NOT_APPLIED, operation, reason, null);
  }
}
