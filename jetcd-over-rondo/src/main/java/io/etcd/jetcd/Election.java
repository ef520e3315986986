package io.etcd.jetcd;

import io.etcd.jetcd.election.CampaignResponse;
import io.etcd.jetcd.election.LeaderKey;
import io.etcd.jetcd.election.LeaderResponse;
import io.etcd.jetcd.election.ProclaimResponse;
import io.etcd.jetcd.election.ResignResponse;
import io.etcd.jetcd.support.CloseableClient;
import java.util.concurrent.CompletableFuture;

/**
 * Elections in which jetcd, {@code etcdctl elect} and Go programs can take part. Calls fail with an
 * {@code EtcdException}.
 */
public interface Election extends CloseableClient {
  /** Waits until the lease leads, as {@link Lock#lock} waits for a lock. */
  CompletableFuture<CampaignResponse> campaign(
      ByteSequence election, long leaseId, ByteSequence proposal);

  /** Changes the leader's proposal, or fails with a {@code NotLeaderException}. */
  CompletableFuture<ProclaimResponse> proclaim(LeaderKey leadership, ByteSequence proposal);

  /** Ends a leadership, unless it has ended already. */
  CompletableFuture<ResignResponse> resign(LeaderKey leadership);

  /** Returns the leader, or fails with a {@code NoLeaderException}. */
  CompletableFuture<LeaderResponse> leader(ByteSequence election);

  /** Reports the leader and each later leader or proposal, until the {@link Client} is closed. */
  void observe(ByteSequence election, Listener listener);

  /** Observes an election. Called one at a time and in order. */
  interface Listener {
    /** Called with a new leader or proposal. */
    void onNext(LeaderResponse leader);

    /** Called last, when the cluster has refused the observer or the client was closed. */
    void onError(Throwable failure);

    /** Never called, because an election has no end. */
    void onCompleted();
  }
}
