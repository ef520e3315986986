package dev.rondo.etcd.lease.stream;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.RpcStream;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.StreamListener;
import dev.rondo.etcd.balancer.internal.time.TaskLoop;
import dev.rondo.etcd.wire.LeaseKeepAliveRequest;
import dev.rondo.etcd.wire.LeaseKeepAliveResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A stream to one endpoint, and the renewals that were sent over it. Used by tasks only. */
public final class RenewalStream implements StreamListener<LeaseKeepAliveResponse> {
  /** The owner of streams, which is called in its tasks. */
  public interface RenewalListener {
    /** Sends what is due, because a stream has become ready. */
    void flush();

    void received(RenewalStream from, LeaseKeepAliveResponse answer);

    void ended(RenewalStream over, @Nullable EtcdException failure);
  }

  /**
   * How many responses are requested in advance. Limits the memory that a faulty server can fill.
   */
  private static final int MAX_PENDING_RESPONSES = 64;

  /**
   * A leader whose disk lags makes each renewal wait. A stall delays only the first in the queue.
   */
  private static final Duration SLOW_RENEWAL = Duration.ofMillis(10);

  private static final int SLOW_IN_A_ROW = 4;

  private final RenewalListener owner;
  private final Calls calls;
  private final RpcStream<LeaseKeepAliveRequest> rpc;

  /** When the renewals without a response were sent, by lease, those that wait longest first. */
  private final Map<LeaseId, Deque<Long>> unanswered = new LinkedHashMap<>();

  private int slowRenewals; // in a row, each queued behind the one before
  private long lastResponse; // when it came
  private long lastAnswered; // when the latest renewal with a response was sent

  public RenewalStream(RenewalListener owner, TaskLoop tasks, Calls calls) {
    this.owner = owner;
    this.calls = calls;
    this.lastResponse = calls.scheduler().nanoTime();
    this.lastAnswered = lastResponse;
    this.rpc = calls.open(Rpcs.Lease.KEEP_ALIVE, tasks, this);
    rpc.request(MAX_PENDING_RESPONSES);
  }

  public Optional<MemberKey> member() {
    return rpc.member();
  }

  public String where() {
    return rpc.member().map(MemberKey::toString).orElse("no endpoint");
  }

  /** See {@link RpcStream#maxParallel}. */
  int maxParallel() {
    return rpc.maxParallel(/* isSlow= */ slowRenewals >= SLOW_IN_A_ROW);
  }

  public boolean isReady() {
    return rpc.isReady();
  }

  public void send(LeaseId id) {
    unanswered.computeIfAbsent(id, sent -> new ArrayDeque<>()).add(calls.scheduler().nanoTime());
    rpc.send(LeaseKeepAliveRequest.newBuilder().setID(id.value()).build());
  }

  public void cancel(String reason) {
    rpc.cancel(reason);
  }

  /** Returns the leases whose renewals have no response, the one that waits longest first. */
  public Iterable<LeaseId> unanswered() {
    return unanswered.keySet();
  }

  public int inFlight() {
    return unanswered.size();
  }

  public boolean isUnanswered(LeaseId id) {
    return unanswered.containsKey(id);
  }

  /** Returns the lease whose renewal waits longest for a response. */
  public Optional<LeaseId> first() {
    return unanswered.keySet().stream().findFirst();
  }

  /** Returns when the renewal was sent that a response for this lease is for; null if none was. */
  public @Nullable Long answered(LeaseId id) {
    Deque<Long> sent = unanswered.get(id);
    if (sent == null) {
      return null;
    }
    Long sentAt = sent.remove();
    if (sent.isEmpty()) {
      unanswered.remove(id);
    }
    boolean isSlow =
        lastResponse - sentAt >= 0
            && calls.scheduler().since(lastResponse).compareTo(SLOW_RENEWAL) > 0;
    slowRenewals = isSlow ? slowRenewals + 1 : 0;
    lastResponse = calls.scheduler().nanoTime();
    if (sentAt - lastAnswered > 0) {
      lastAnswered = sentAt;
    }
    rpc.request(1);
    return sentAt;
  }

  /** See {@link RpcStream#renewalCountsFrom}. */
  public long countsFrom(long sentAt) {
    return rpc.renewalCountsFrom(sentAt);
  }

  /** Waits for no more responses for this lease. Returns whether it waits for none at all. */
  public boolean forget(LeaseId id) {
    unanswered.remove(id);
    return unanswered.isEmpty();
  }

  public boolean hasAnsweredSince(long time) {
    return lastResponse - time > 0;
  }

  /**
   * Returns whether the server has answered renewals that were sent after that of this lease. Etcd
   * answers in order; its gRPC proxy does not.
   */
  public boolean hasSkipped(LeaseId id) {
    Deque<Long> sent = unanswered.get(id);
    return sent != null && lastAnswered - sent.element() > 0;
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
  public void onEnd(@Nullable EtcdException failure) {
    owner.ended(this, failure);
  }
}
