package dev.rondo.etcd.coordination.registry.sync;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.Codec;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.Subscription;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.runtime.Backoff;
import dev.rondo.etcd.balancer.internal.runtime.LatestValue;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.balancer.internal.runtime.TaskLoop;
import dev.rondo.etcd.kv.KvClient;
import dev.rondo.etcd.lease.LeaseClient;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * The dependencies and helper methods that all registrations and directories of one registry share.
 *
 * @param root the prefix of all keys; it is empty or ends with a slash
 */
public record RegistryContext<T>(
    Connection connection, KvClient kv, LeaseClient leases, String root, Codec<T> codec) {
  /** The advice for {@link #waitFailed} if etcd may simply be slow. */
  static final String TIMEOUT_ADVICE = "Wait longer, or check the load on etcd";

  private static final Duration MAX_BACKOFF = Duration.ofSeconds(2);

  Scheduler scheduler() {
    return Calls.over(connection).scheduler();
  }

  Backoff newBackoff() {
    return new Backoff(scheduler(), MAX_BACKOFF);
  }

  /**
   * Returns call settings that make futures complete in {@code tasks}, so that a busy application
   * executor cannot delay them.
   */
  CallSettings settingsFor(TaskLoop tasks) {
    return kv.settings().with(settings -> settings.executor(tasks).background(true));
  }

  /**
   * Blocks until {@code isDone} returns true, and tests it again whenever {@code signal} changes.
   * Returns false after a timeout or an interrupt. The interrupt flag stays set.
   */
  boolean await(LatestValue<?> signal, BooleanSupplier isDone, Duration timeout) {
    Objects.requireNonNull(timeout, "timeout");
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    Runnable test =
        () -> {
          if (isDone.getAsBoolean()) {
            done.complete(true);
          }
        };
    Subscription subscription = signal.subscribe(changed -> test.run(), scheduler().callbacks());
    try (subscription) {
      test.run();
      scheduler().await(done, timeout);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return done.isDone();
  }

  /**
   * Returns the exception for an {@link #await} that has returned false. The message ends with the
   * likely cause, or with {@code advice} if no cause is known.
   */
  EtcdException waitFailed(
      String operation,
      WriteOutcome outcome,
      String detail,
      Optional<EtcdException> lastFailure,
      String advice) {
    if (Thread.currentThread().isInterrupted()) {
      return EtcdException.of(Code.CANCELLED, outcome, operation, "interrupted", null);
    }
    Optional<String> reason =
        connection.outageReason().or(() -> lastFailure.map(EtcdException::reason));
    return EtcdException.of(
        Code.DEADLINE_EXCEEDED,
        outcome,
        operation,
        detail + reason.map(": "::concat).orElse(". " + advice),
        lastFailure.orElse(null));
  }
}
