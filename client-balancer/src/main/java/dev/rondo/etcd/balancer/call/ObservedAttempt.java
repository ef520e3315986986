package dev.rondo.etcd.balancer.call;

import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.observed.ObservedCall;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.observer.AttemptEnd;
import dev.rondo.etcd.balancer.transport.CallAttempt;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** Reports the end of one attempt, which is the end of its request or of that request's copy. */
final class ObservedAttempt {
  private final ObservedCall call;
  private final Scheduler scheduler;
  private final Object message;
  private final boolean isRetry;
  private final AtomicBoolean isReported = new AtomicBoolean();

  ObservedAttempt(ObservedCall call, Scheduler scheduler, Object message, boolean isRetry) {
    this.call = call;
    this.scheduler = scheduler;
    this.message = message;
    this.isRetry = isRetry;
  }

  /**
   * Starts the clock of a request, and returns a callback that reports before it calls {@code
   * next}. The failure of a copy is ignored.
   */
  <R> AttemptCallback<R> reporting(CallAttempt request, AttemptCallback<R> next) {
    long start = scheduler.nanoTime();
    return (response, failure) -> {
      if ((failure == null || !request.isCopy()) && isReported.compareAndSet(false, true)) {
        call.attemptEnded(
            new AttemptEnd(
                Optional.ofNullable(request.member()).map(MemberKey::endpoint),
                isRetry,
                scheduler.since(start),
                Optional.ofNullable(failure).filter(this::isFault).map(AttemptFailure::code)));
      }
      next.ended(response, failure);
    };
  }

  /** The empty read only asks for a quorum, which etcd confirms before it checks a permission. */
  private boolean isFault(AttemptFailure failure) {
    return !(failure.isDeniedByEtcd() && message.equals(Rpcs.Kv.EMPTY_READ));
  }
}
