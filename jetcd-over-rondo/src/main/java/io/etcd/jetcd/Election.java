package io.etcd.jetcd;

import io.etcd.jetcd.election.CampaignResponse;
import io.etcd.jetcd.election.LeaderKey;
import io.etcd.jetcd.election.LeaderResponse;
import io.etcd.jetcd.election.ProclaimResponse;
import io.etcd.jetcd.election.ResignResponse;
import io.etcd.jetcd.support.CloseableClient;
import java.util.concurrent.CompletableFuture;

/**
 * The client for leader elections. The elections interoperate with those of jetcd, {@code etcdctl
 * elect} and etcd's Go client. Thread-safe.
 *
 * <p>Each candidate has a <i>proposal</i>, a value such as its address, which others can read while
 * that candidate is the leader. If a call fails, its future fails with an {@code EtcdException},
 * unless the method says otherwise.
 */
public interface Election extends CloseableClient {
  /**
   * Enters an election with the given lease, and returns a future that completes when the caller
   * has become the leader. The call waits in the same way as {@link Lock#lock}.
   */
  CompletableFuture<CampaignResponse> campaign(
      ByteSequence election, long leaseId, ByteSequence proposal);

  /**
   * Changes the leader's proposal. The future fails with a {@code NotLeaderException} if the given
   * leadership has already ended.
   */
  CompletableFuture<ProclaimResponse> proclaim(LeaderKey leadership, ByteSequence proposal);

  /**
   * Gives up a leadership. Has no effect if that leadership has already ended. Cancelling the
   * future does not stop the call.
   */
  CompletableFuture<ResignResponse> resign(LeaderKey leadership);

  /**
   * Returns the current leader. The future fails with a {@code NoLeaderException} if the election
   * has no candidate.
   */
  CompletableFuture<LeaderResponse> leader(ByteSequence election);

  /**
   * Reports the current leader to {@code listener}, and then each new leader and each new proposal,
   * until the {@link Client} is closed.
   */
  void observe(ByteSequence election, Listener listener);

  /**
   * Receives the leader changes of an election. Its methods are called in order, and never
   * concurrently.
   */
  interface Listener {
    /** Called when there is a new leader, or when the leader has changed its proposal. */
    void onNext(LeaderResponse leader);

    /**
     * Called when the observation has ended permanently, for example because etcd has rejected it
     * or the client has been closed. No further calls follow.
     */
    void onError(Throwable failure);

    /** Never called, because an election has no end. */
    void onCompleted();
  }
}
