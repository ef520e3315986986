package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.RpcStream;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.StreamListener;
import dev.rondo.etcd.balancer.internal.runtime.TaskLoop;
import dev.rondo.etcd.wire.LeaseKeepAliveRequest;
import dev.rondo.etcd.wire.LeaseKeepAliveResponse;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One keep-alive stream to one endpoint. It tracks which renewals are unanswered, and when they
 * were sent. Confined to the renewer's task loop.
 */
final class RenewalStream implements StreamListener<LeaseKeepAliveResponse> {
  /** Receives the events of a stream, on the task loop. Implemented by the stream's owner. */
  interface RenewalListener {
    /** Called when a stream has become ready, so that the owner can send the queued renewals. */
    void flush();

    void received(RenewalStream from, LeaseKeepAliveResponse answer);

    /**
     * Called when the stream's server is shutting down. The stream still works for a moment, and
     * ends when {@code move} is run.
     */
    void movePlanned(RenewalStream from, Runnable move);

    void ended(RenewalStream over, @Nullable EtcdException failure);
  }

  /**
   * How many responses are requested in advance from gRPC's flow control. This limits how much
   * memory a faulty server can fill.
   */
  private static final int MAX_PENDING_RESPONSES = 64;

  /**
   * A queued renewal counts as slow if its response arrives more than this long after the previous
   * response.
   */
  private static final Duration SLOW_RENEWAL = Duration.ofMillis(10);

  /**
   * How many consecutive renewals must be slow before the member counts as slow. A leader with a
   * lagging disk delays every renewal, whereas a one-off stall delays only the first renewal in the
   * queue.
   */
  private static final int SLOW_IN_A_ROW = 4;

  private final RenewalListener owner;
  private final Calls calls;
  private final RpcStream<LeaseKeepAliveRequest> rpc;
  private final RepetitionPause repetitionPause;

  /** The unanswered renewals, by lease. The lease that has waited longest comes first. */
  private final Map<LeaseId, UnansweredRenewals> unanswered = new LinkedHashMap<>();

  private int slowRenewals; // consecutive ones; see SLOW_RENEWAL
  private long lastResponse; // when the last response arrived
  private long lastAnswered; // when the newest answered renewal was sent

  RenewalStream(RenewalListener owner, TaskLoop tasks, Calls calls) {
    this.owner = owner;
    this.calls = calls;
    this.lastResponse = calls.scheduler().nanoTime();
    this.lastAnswered = lastResponse;
    this.repetitionPause = new RepetitionPause(lastResponse);
    this.rpc = calls.open(Rpcs.Lease.KEEP_ALIVE, tasks, this);
    rpc.request(MAX_PENDING_RESPONSES);
  }

  Optional<MemberKey> member() {
    return rpc.member();
  }

  String where() {
    return rpc.member().map(MemberKey::toString).orElse("no endpoint");
  }

  /** See {@link RpcStream#maxParallel}. */
  int maxParallel() {
    return rpc.maxParallel(/* isSlow= */ slowRenewals >= SLOW_IN_A_ROW);
  }

  boolean isReady() {
    return rpc.isReady();
  }

  /**
   * Repeats an unanswered renewal, unless the stream is not ready or the repetition would only
   * lengthen the queue at a slow member; see {@link RepetitionPause}.
   */
  void repeat(LeaseId id) {
    if (isReady() && repetitionPause.tryRepeat(calls.scheduler().nanoTime())) {
      send(id);
    }
  }

  /**
   * Sends a renewal that is due although an earlier one for the lease is unanswered. If several
   * leases are queued at a slow member, this renewal would keep the queue from draining, so it is
   * treated like a repetition.
   */
  void sendDue(LeaseId id) {
    if (slowRenewals >= SLOW_IN_A_ROW && inFlight() > 1) {
      repeat(id);
    } else {
      send(id);
    }
  }

  void send(LeaseId id) {
    unanswered
        .computeIfAbsent(id, sent -> new UnansweredRenewals())
        .add(calls.scheduler().nanoTime());
    rpc.send(LeaseKeepAliveRequest.newBuilder().setID(id.value()).build());
  }

  void cancel(String reason) {
    rpc.cancel(reason);
  }

  /**
   * Returns the leases with unanswered renewals, starting with the lease that has waited longest.
   */
  Iterable<LeaseId> unanswered() {
    return unanswered.keySet();
  }

  int inFlight() {
    return unanswered.size();
  }

  boolean isUnanswered(LeaseId id) {
    return unanswered.containsKey(id);
  }

  /** Returns the lease that has waited longest for a response. */
  Optional<LeaseId> first() {
    return unanswered.keySet().stream().findFirst();
  }

  /**
   * Matches a response to the lease's oldest unanswered renewal, and returns when that renewal was
   * sent. Returns null if the lease has no unanswered renewal on this stream.
   */
  @Nullable Long answered(LeaseId id) {
    UnansweredRenewals sent = unanswered.get(id);
    if (sent == null) {
      return null;
    }
    long now = calls.scheduler().nanoTime();
    long sentAt = sent.answered(now);
    repetitionPause.answered(sent, now);
    if (sent.isEmpty()) {
      unanswered.remove(id);
    }
    boolean isSlow =
        lastResponse - sentAt >= 0
            && calls.scheduler().since(lastResponse).compareTo(SLOW_RENEWAL) > 0;
    slowRenewals = isSlow ? slowRenewals + 1 : 0;
    lastResponse = now;
    if (sentAt - lastAnswered > 0) {
      lastAnswered = sentAt;
    }
    rpc.request(1);
    return sentAt;
  }

  /** See {@link RpcStream#renewalCountsFrom}. */
  long countsFrom(long sentAt) {
    return rpc.renewalCountsFrom(sentAt);
  }

  /**
   * Stops waiting for responses for this lease. Returns whether the stream has no unanswered
   * renewals left.
   */
  boolean forget(LeaseId id) {
    unanswered.remove(id);
    return unanswered.isEmpty();
  }

  boolean hasAnsweredSince(long time) {
    return lastResponse - time > 0;
  }

  /**
   * Returns whether the server has answered a renewal that was sent after this lease's unanswered
   * renewal. etcd answers in order, but {@code etcd grpc-proxy} does not.
   */
  boolean hasSkipped(LeaseId id) {
    UnansweredRenewals sent = unanswered.get(id);
    return sent != null && lastAnswered - sent.oldest() > 0;
  }

  @Override
  public void onReady() {
    owner.flush();
  }

  @Override
  public void onMessage(LeaseKeepAliveResponse answer) {
    owner.received(this, answer);
  }

  @Override
  public void onFailoverPlanned(Runnable move) {
    owner.movePlanned(this, move);
  }

  @Override
  public void onEnd(@Nullable EtcdException failure) {
    owner.ended(this, failure);
  }
}
