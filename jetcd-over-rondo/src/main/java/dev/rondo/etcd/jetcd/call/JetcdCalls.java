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

/**
 * The calls of one of jetcd's clients. Immutable.
 *
 * @param direct calls whose futures complete on I/O threads, which programs must not see
 * @param executor runs the callbacks of futures
 * @param isClosed whether the client is closed, although its connection may be open
 */
public record JetcdCalls(
    Calls direct, Executor executor, FailureStyle style, BooleanSupplier isClosed) {
  /** The longest timeout that a call can have. */
  public static final Duration NO_TIMEOUT = Duration.ofDays(365);

  /** Returns the timeout nearest to {@code wanted} that a call can have. */
  public static Duration validTimeout(Duration wanted) {
    return Collections.min(
        List.of(NO_TIMEOUT, Collections.max(List.of(Duration.ofMillis(1), wanted))));
  }

  /** Returns calls that fail with other exceptions. */
  public JetcdCalls failingAs(FailureStyle other) {
    return new JetcdCalls(direct, executor, other, isClosed);
  }

  /** Returns calls with other settings. */
  public JetcdCalls with(Consumer<CallSettings.Builder> changes) {
    return new JetcdCalls(direct.with(direct.settings().with(changes)), executor, style, isClosed);
  }

  /** Returns calls that take as long as they take. */
  public JetcdCalls withoutTimeout() {
    return with(call -> call.timeout(NO_TIMEOUT));
  }

  /** Returns the connection's own threads, which may block. */
  public Executor threads() {
    return direct.background().executor();
  }

  /** Lets a client of Rondo complete its futures and call its listeners on {@link #threads}. */
  public void useOwnThreads(CallSettings.Builder settings) {
    if (!direct.executor().equals(threads())) { // naming the default would cost a hand-over
      settings.executor(threads());
    }
  }

  /** Calls {@code rpc}, and returns the future for the program. */
  public <Q, R, T> CompletableFuture<T> call(Rpc<Q, R> rpc, Q request, Function<R, T> result) {
    return start(() -> direct.call(rpc, request, result));
  }

  /** Starts an operation unless the client is closed, and returns the future for the program. */
  public <T> CompletableFuture<T> start(Supplier<CompletableFuture<T>> operation) {
    CompletableFuture<T> call =
        isClosed.getAsBoolean() ? CompletableFuture.failedFuture(closed()) : operation.get();
    return JetcdFuture.of(call, style, executor);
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
