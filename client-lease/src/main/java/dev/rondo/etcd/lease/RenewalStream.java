package dev.rondo.etcd.lease;

import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.RpcStream;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.StreamListener;
import dev.rondo.etcd.wire.LeaseKeepAliveRequest;
import dev.rondo.etcd.wire.LeaseKeepAliveResponse;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A stream to one endpoint, and the renewals that were sent over it. Used by tasks only. */
final class RenewalStream implements StreamListener<LeaseKeepAliveResponse> {
  /**
   * How many responses are requested in advance. Limits the memory that a faulty server can fill.
   */
  private static final int MAX_PENDING_RESPONSES = 64;

  private final RenewalStreams owner;
  private final LeaseRenewer renewer;
  private final RpcStream<LeaseKeepAliveRequest> rpc;

  /** When the renewals without a response were sent, by lease, those that wait longest first. */
  private final Map<LeaseId, Deque<Long>> unanswered = new LinkedHashMap<>();

  private long lastResponse; // when it came
  private long lastAnswered; // when the latest renewal with a response was sent

  RenewalStream(RenewalStreams owner, LeaseRenewer renewer, Calls calls) {
    this.owner = owner;
    this.renewer = renewer;
    this.lastResponse = renewer.now();
    this.lastAnswered = lastResponse;
    this.rpc = calls.open(Rpcs.Lease.KEEP_ALIVE, renewer.tasks(), this);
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
    return rpc.maxParallel();
  }

  boolean isReady() {
    return rpc.isReady();
  }

  void send(LeaseId id) {
    unanswered.computeIfAbsent(id, sent -> new ArrayDeque<>()).add(renewer.now());
    rpc.send(LeaseKeepAliveRequest.newBuilder().setID(id.value()).build());
  }

  void cancel(String reason) {
    rpc.cancel(reason);
  }

  /** Returns the leases whose renewals have no response, the one that waits longest first. */
  Iterable<LeaseId> unanswered() {
    return unanswered.keySet();
  }

  int inFlight() {
    return unanswered.size();
  }

  boolean isUnanswered(LeaseId id) {
    return unanswered.containsKey(id);
  }

  /** Returns the lease whose renewal waits longest for a response. */
  Optional<LeaseId> first() {
    return unanswered.keySet().stream().findFirst();
  }

  /** Returns when the renewal was sent that a response for this lease is for; null if none was. */
  @Nullable Long answered(LeaseId id) {
    Deque<Long> sent = unanswered.get(id);
    if (sent == null) {
      return null;
    }
    Long sentAt = sent.remove();
    if (sent.isEmpty()) {
      unanswered.remove(id);
    }
    lastResponse = renewer.now();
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

  /** Waits for no more responses for this lease. Returns whether it waits for none at all. */
  boolean forget(LeaseId id) {
    unanswered.remove(id);
    return unanswered.isEmpty();
  }

  boolean hasAnsweredSince(long time) {
    return lastResponse - time > 0;
  }

  /**
   * Returns whether the server has answered renewals that were sent after that of this lease. Etcd
   * answers in order; its gRPC proxy does not.
   */
  boolean hasSkipped(LeaseId id) {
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
