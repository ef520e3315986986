package dev.rondo.etcd.kv.batch;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.wire.TxnRequest;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether deletes may be sent together. Safe for use by many threads.
 *
 * <p>Older versions of etcd refuse every transaction while they are full, with an error that they
 * also send for applied ones. A plain delete succeeds there.
 */
final class SpaceCheck {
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
   * Sends an empty transaction, unless deletes have just passed together.
   *
   * @param next gets null if there is space, and otherwise a failure that is not applied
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

  /** Notes how a batch of deletes has ended. */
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
