package dev.rondo.etcd.balancer.probe;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.health.BalancedRequests;
import dev.rondo.etcd.balancer.health.MemberHealth;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.latency.TimedProbe.ProbeResult;
import java.time.Duration;
import java.util.BitSet;
import java.util.function.Consumer;

/**
 * A probe through a balancer of requests. It is sent again if it is late or refused, because the
 * next request goes to another member. The first answer counts. While the balancer is only
 * suspected, a refusal counts too.
 *
 * <p>A member is faulty if an earlier request is still not answered a while after that. Being
 * overtaken proves less, because members answer in any order after a stall. Thread-safe.
 */
final class RepeatedProbe<R> {
  private static final int MAX_REQUESTS = 8;
  private static final int MAX_IF_SUSPECTED = 4;
  private static final int MAX_REFUSALS = 4;
  private static final Duration LATE_IF_SUSPECTED = Duration.ofMillis(200);

  private final Scheduler scheduler;
  private final MemberHealth health;
  private final Consumer<Consumer<ProbeResponse<R>>> request;
  private final Consumer<ProbeResponse<R>> then;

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
      Scheduler scheduler,
      MemberHealth health,
      Consumer<Consumer<ProbeResponse<R>>> request,
      Consumer<ProbeResponse<R>> then) {
    this.scheduler = scheduler;
    this.health = health;
    this.request = request;
    this.then = then;
  }

  void start() {
    sendAfter(0);
  }

  /** Sends the request that follows so many others, unless it was sent or is not needed. */
  private void sendAfter(int earlier) {
    BalancedRequests balanced = health.balanced();
    synchronized (this) {
      if (isOver
          || sent != earlier
          || sent >= (balanced == null ? MAX_IF_SUSPECTED : MAX_REQUESTS)) {
        return;
      }
      unanswered.set(sent++);
    }
    scheduler.after(
        balanced == null ? LATE_IF_SUSPECTED : balanced.lateAfter(), () -> sendAfter(earlier + 1));
    request.accept(response -> ended(earlier, response));
  }

  private void ended(int earlier, ProbeResponse<R> response) {
    ProbeResult result = response.result();
    BalancedRequests balanced = health.balanced();
    boolean isLast;
    synchronized (this) {
      unanswered.set(earlier, response.code() == Code.NO_LEADER);
      if (isOver) {
        return;
      }
      isLast = result != ProbeResult.REFUSED || balanced == null || ++refused == MAX_REFUSALS;
      isOver = isLast;
    }
    if (result == ProbeResult.ANSWERED && balanced != null) {
      balanced.probeAnswered(response.took());
      if (earlier > 0) {
        scheduler.after(balanced.lateAfter(), () -> reportFaultBefore(earlier, balanced));
      }
    }
    if (isLast) {
      then.accept(response);
    } else {
      scheduler.execute(() -> sendAfter(earlier + 1));
    }
  }

  private synchronized void reportFaultBefore(int answered, BalancedRequests balanced) {
    if (unanswered.previousSetBit(answered - 1) >= 0) {
      balanced.memberFailed();
    }
  }
}
