package dev.rondo.etcd.balancer.member;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.health.Budget;
import dev.rondo.etcd.balancer.health.Limits.L7Limits;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.health.ReadPath;
import dev.rondo.etcd.balancer.health.TimedProbe.ProbeResult;
import dev.rondo.etcd.balancer.internal.runtime.Scheduler;
import dev.rondo.etcd.balancer.transport.FailureReason;
import java.time.Duration;
import java.util.BitSet;
import java.util.function.Consumer;

/**
 * A probe that is sent through an L7 load balancer. If a request is overdue or rejected, the probe
 * sends another one, because the load balancer may route that request to another member. The first
 * successful response is the probe's result. While the connection is only suspected to lead to an
 * L7 load balancer, a rejection by etcd is a result too.
 *
 * <p>The probe reports a faulty member if an earlier request is still unanswered some time after a
 * later request has succeeded. The order of the responses alone would prove less, because members
 * answer in any order after a stall. Thread-safe.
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
  private final BitSet unanswered = new BitSet(); // pending, or rejected for lack of a leader
  private boolean isOver;

  /**
   * Creates a probe without sending it.
   *
   * @param request sends one request, and passes the response to the given callback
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
   * Sends the next request, if exactly {@code earlier} requests have been sent so far and the probe
   * has no result yet.
   *
   * <p>The second request needs no budget. Responses refill the budget, so with an empty budget, a
   * probe whose first request reached a frozen member could otherwise not refill it.
   */
  private void sendAfter(int earlier) {
    boolean isKnown = health.isL7LoadBalancer(); // as opposed to only suspected
    synchronized (this) {
      boolean isDue =
          !isOver && sent == earlier && sent < (isKnown ? 2 : 1) * L7Limits.UNLUCKY_REQUESTS;
      if (!isDue || (sent > 1 && isKnown && !repeats.trySpend())) {
        return;
      }
      unanswered.set(sent++);
    }
    long late =
        isKnown ? health.limits().lateBehindL7() : (earlier + 1) * L7Limits.SUSPECTED_PROBE_BACKOFF;
    scheduler.after(Duration.ofNanos(late), () -> sendAfter(earlier + 1));
    request.accept(response -> ended(earlier, response));
  }

  private void ended(int earlier, ProbeResponse<R> response) {
    ProbeResult result = response.result();
    boolean isKnown = health.isL7LoadBalancer();
    boolean isLast;
    synchronized (this) {
      unanswered.set(earlier, response.code() == Code.NO_LEADER);
      if (isOver) {
        return;
      }
      boolean isRefused = result == ProbeResult.REFUSED && response.message() == null;
      boolean isWorthAnother = isKnown || FailureReason.isProxyError(response.status());
      isLast = !isRefused || !isWorthAnother || ++refused == L7Limits.UNLUCKY_REQUESTS;
      isOver = isLast;
    }
    if (result == ProbeResult.ANSWERED && isKnown) {
      repeats.earn(earlier > 0 ? 3 : 1); // a repetition that has helped refills the budget more

      long sinceFirst = scheduler.nanoTime() - start;
      Runnable report = () -> report(earlier, response.took(), sinceFirst);
      if (earlier == 0) {
        report.run();
      } else {
        scheduler.after(Duration.ofNanos(health.limits().lateBehindL7()), report);
      }
    }
    if (isLast) {
      then.accept(response);
    } else {
      scheduler.execute(() -> afterRefusal(earlier, response));
    }
  }

  /**
   * Sends another request after a rejection. The rejection becomes the probe's result only if no
   * other request is in flight and no further request may be sent.
   */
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

  /**
   * Records whether an earlier request has revealed a faulty member, and how long the probe took.
   * If no member is faulty, the time counts from the first request, because the time of the last
   * request alone would understate a stall of all members.
   */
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
