package dev.rondo.etcd.balancer.call;

import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.runtime.ObservedCall;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.balancer.observer.AttemptEnd;
import dev.rondo.etcd.balancer.transport.CallAttempt;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Reports the result of one attempt to the call's observers. If the attempt is a read that has been
 * hedged, only the first result is reported.
 */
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
   * Starts timing a request, and returns a callback that reports the result to the observers and
   * then calls {@code next}. The failure of a hedged read is not reported.
   */
  <R> AttemptCallback<R> reporting(CallAttempt request, AttemptCallback<R> next) {
    long start = scheduler.nanoTime();
    return (response, failure) -> {
      if ((failure == null || !request.isHedge()) && isReported.compareAndSet(false, true)) {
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

  /**
   * Returns whether observers should see this failure as an error. A denied permission for {@code
   * EMPTY_READ} is not an error: that read only tests for a quorum, which etcd confirms before it
   * checks permissions.
   */
  private boolean isFault(AttemptFailure failure) {
    return !(failure.isDeniedByEtcd() && message.equals(Rpcs.Kv.EMPTY_READ));
  }
}
