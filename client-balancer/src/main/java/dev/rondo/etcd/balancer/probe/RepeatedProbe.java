package dev.rondo.etcd.balancer.probe;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.latency.ReadPath;
import dev.rondo.etcd.balancer.latency.TimedProbe.ProbeResult;
import dev.rondo.etcd.balancer.limits.Budget;
import dev.rondo.etcd.balancer.limits.Limits.BalancerLimits;
import dev.rondo.etcd.balancer.transport.FailureReason;
import java.time.Duration;
import java.util.BitSet;
import java.util.function.Consumer;

/**
 * A probe through a balancer of requests. It is sent again if it is late or refused, because the
 * next request goes to another member. The first answer counts. While the balancer is only
 * suspected, a refusal by etcd counts too.
 *
 * <p>A member is faulty if an earlier request is still not answered a while after that. Being
 * overtaken proves less, because members answer in any order after a stall. Thread-safe.
 */
final class RepeatedProbe<R> {
  private final Scheduler scheduler;
  private final MemberHealth health;
  private final Budget repeats;
  private final Consumer<Consumer<ProbeResponse<R>>> request;
  private final Consumer<ProbeResponse<R>> then;
  private final ReadPath path;
  private final long start;

  // guarded by this
  private int sent;
  private int refused;
  private final BitSet unanswered = new BitSet(); // requests that wait, or have seen no leader
  private boolean isOver;

  /**
   * Creates a probe that was not sent.
   *
   * @param request sends one request, and passes on its response
   */
  RepeatedProbe(
      ProbeSender sender,
      ReadPath path,
      Consumer<Consumer<ProbeResponse<R>>> request,
      Consumer<ProbeResponse<R>> then) {
    this.scheduler = sender.timers.scheduler();
    this.health = sender.connection.health();
    this.repeats = sender.repeats;
    this.request = request;
    this.then = then;
    this.path = path;
    this.start = scheduler.nanoTime();
  }

  void start() {
    sendAfter(0);
  }

  /**
   * Sends the request that follows so many others, unless it was sent or is not needed. The second
   * request of a probe is always allowed, or a probe at a frozen member could earn none.
   */
  private void sendAfter(int earlier) {
    boolean isKnown = health.isBalancer(); // and not only suspected
    synchronized (this) {
      boolean isDue =
          !isOver && sent == earlier && sent < (isKnown ? 2 : 1) * BalancerLimits.UNLUCKY_REQUESTS;
      if (!isDue || (sent > 1 && isKnown && !repeats.trySpend())) {
        return;
      }
      unanswered.set(sent++);
    }
    long late =
        isKnown
            ? health.limits().lateAtBalancer()
            : (earlier + 1) * BalancerLimits.SUSPECTED_PROBE_BACKOFF;
    scheduler.after(Duration.ofNanos(late), () -> sendAfter(earlier + 1));
    request.accept(response -> ended(earlier, response));
  }

  private void ended(int earlier, ProbeResponse<R> response) {
    ProbeResult result = response.result();
    boolean isKnown = health.isBalancer();
    boolean isLast;
    synchronized (this) {
      unanswered.set(earlier, response.code() == Code.NO_LEADER);
      if (isOver) {
        return;
      }
      boolean isRefused = result == ProbeResult.REFUSED && response.message() == null;
      boolean isWorthAnother = isKnown || FailureReason.isProxyError(response.status());
      isLast = !isRefused || !isWorthAnother || ++refused == BalancerLimits.UNLUCKY_REQUESTS;
      isOver = isLast;
    }
    if (result == ProbeResult.ANSWERED && isKnown) {
      repeats.earn(earlier > 0 ? 3 : 1); // a repetition that helps earns more

      long sinceFirst = scheduler.nanoTime() - start;
      Runnable report = () -> report(earlier, response.took(), sinceFirst);
      if (earlier == 0) {
        report.run();
      } else {
        scheduler.after(Duration.ofNanos(health.limits().lateAtBalancer()), report);
      }
    }
    if (isLast) {
      then.accept(response);
    } else {
      scheduler.execute(() -> afterRefusal(earlier, response));
    }
  }

  /** The refusal counts if no other request is under way, and none may follow. */
  private void afterRefusal(int earlier, ProbeResponse<R> refusal) {
    sendAfter(earlier + 1);
    synchronized (this) {
      if (isOver || sent > refused) {
        return;
      }
      isOver = true;
    }
    then.accept(refusal);
  }

  /** If no member is faulty, the time of the last request would understate a stall of all. */
  private synchronized void report(int answered, long took, long sinceFirst) {
    boolean isFaultShown = unanswered.previousSetBit(answered - 1) >= 0;
    if (isFaultShown) {
      health.confirmations().memberFailed();
    }
    if (path == ReadPath.QUORUM) {
      health.confirmations().probeTook(isFaultShown ? took : sinceFirst);
    }
  }
}
