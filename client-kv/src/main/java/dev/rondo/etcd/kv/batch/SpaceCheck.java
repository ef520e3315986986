package dev.rondo.etcd.kv.batch;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.wire.TxnRequest;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks that etcd's store is not full before a batch of deletes is sent. Thread-safe.
 *
 * <p>When the store is full, older etcd versions accept a plain delete, but reject every
 * transaction. They use an error that they can also send for a transaction that was applied, so the
 * outcome of a rejected batch would be unknown. If the check shows that the store is full, {@link
 * Batch} sends the deletes individually.
 */
final class SpaceCheck {
  /** How long the check is skipped after a batch of deletes has succeeded. */
  private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Scheduler scheduler;
  private volatile long validUntil;

  private SpaceCheck(Scheduler scheduler) {
    this.scheduler = scheduler;
    this.validUntil = scheduler.nanoTime();
  }

  static SpaceCheck of(Calls calls) {
    return calls.shared(SpaceCheck.class, () -> new SpaceCheck(calls.scheduler()));
  }

  /**
   * Checks the store by sending an empty transaction, unless a batch of deletes has succeeded
   * recently.
   *
   * @param next receives null if the store has space. Otherwise it receives the failure, with the
   *     outcome {@code NOT_APPLIED}.
   */
  void run(Calls calls, Consumer<@Nullable Throwable> next) {
    if (validUntil - scheduler.nanoTime() > 0) {
      next.accept(null);
      return;
    }
    var unused =
        calls
            .call(Rpcs.Kv.SPACE_CHECK, TxnRequest.getDefaultInstance(), response -> true)
            .whenComplete(
                (passed, failure) ->
                    next.accept(
                        failure instanceof EtcdException known ? notApplied(known) : failure));
  }

  /**
   * Records whether a batch of deletes has succeeded, which decides whether the next batch needs a
   * check.
   */
  void deletesEnded(boolean havePassed) {
    validUntil = scheduler.nanoTime() + (havePassed ? VALID_NANOS : 0);
  }

  private static EtcdException notApplied(EtcdException check) {
    if (check.outcome() == WriteOutcome.NOT_APPLIED) {
      return check;
    }
    var call = EtcdException.Call.of(check.operation(), check);
    return EtcdException.of(
        check.code(), WriteOutcome.NOT_APPLIED, call, check.reason(), check.getCause());
  }
}
