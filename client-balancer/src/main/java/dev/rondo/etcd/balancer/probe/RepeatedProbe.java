package dev.rondo.etcd.balancer.probe;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.balancer.health.BalancedRequests;
import dev.rondo.etcd.balancer.internal.time.Scheduler;
import dev.rondo.etcd.balancer.latency.TimedProbe.ProbeResult;
import java.util.BitSet;
import java.util.function.Consumer;

/**
 * A probe through a balancer of requests. It is sent again if it is late or refused, because the
 * next request goes to another member. The first answer counts.
 *
 * <p>A member is faulty if an earlier request is still not answered a while after that. Being
 * overtaken proves less, because members answer in any order after a stall. Thread-safe.
 */
final class RepeatedProbe<R> {
  private static final int MAX_REQUESTS = 4;

  private final Scheduler scheduler;
  private final BalancedRequests balanced;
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
      BalancedRequests balanced,
      Consumer<Consumer<ProbeResponse<R>>> request,
      Consumer<ProbeResponse<R>> then) {
    this.scheduler = scheduler;
    this.balanced = balanced;
    this.request = request;
    this.then = then;
  }

  void start() {
    sendAfter(0);
  }

  /** Sends the request that follows so many others, unless it was sent or is not needed. */
  private void sendAfter(int earlier) {
    synchronized (this) {
      if (isOver || sent != earlier || sent == MAX_REQUESTS) {
        return;
      }
      unanswered.set(sent++);
    }
    scheduler.after(balanced.lateAfter(), () -> sendAfter(earlier + 1));
    request.accept(response -> ended(earlier, response));
  }

  private void ended(int earlier, ProbeResponse<R> response) {
    ProbeResult result = response.result();
    boolean isLast;
    synchronized (this) {
      unanswered.set(earlier, response.code() == Code.NO_LEADER);
      if (isOver) {
        return;
      }
      isLast = result != ProbeResult.REFUSED || ++refused == MAX_REQUESTS;
      isOver = isLast;
    }
    if (result == ProbeResult.ANSWERED) {
      balanced.probeAnswered(response.took());
      if (earlier > 0) {
        scheduler.after(balanced.lateAfter(), () -> reportFaultBefore(earlier));
      }
    }
    if (isLast) {
      then.accept(response);
    } else {
      scheduler.execute(() -> sendAfter(earlier + 1));
    }
  }

  private synchronized void reportFaultBefore(int answered) {
    if (unanswered.previousSetBit(answered - 1) >= 0) {
      balanced.memberFailed();
    }
  }
}
