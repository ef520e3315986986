package io.etcd.jetcd;

import io.etcd.jetcd.cluster.MemberAddResponse;
import io.etcd.jetcd.cluster.MemberListResponse;
import io.etcd.jetcd.cluster.MemberPromoteResponse;
import io.etcd.jetcd.cluster.MemberRemoveResponse;
import io.etcd.jetcd.cluster.MemberUpdateResponse;
import io.etcd.jetcd.support.CloseableClient;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The client for cluster membership, which lists, adds, updates and removes members. Thread-safe.
 *
 * <p>If a call fails, its future fails with an {@code EtcdException}.
 */
public interface Cluster extends CloseableClient {
  /**
   * Lists the members. The responding member answers from its local data, so the list may be out of
   * date.
   */
  CompletableFuture<MemberListResponse> listMember();

  /** Adds a voting member. */
  CompletableFuture<MemberAddResponse> addMember(List<URI> peerUrls);

  /**
   * Adds a voting member, or a learner (a member that receives the data but does not vote) if
   * {@code isLearner} is true.
   */
  CompletableFuture<MemberAddResponse> addMember(List<URI> peerUrls, boolean isLearner);

  /** Promotes a learner to a voting member. The learner must have caught up with the leader. */
  CompletableFuture<MemberPromoteResponse> promoteMember(long memberId);

  /** Changes the peer URLs at which the other members reach a member. */
  CompletableFuture<MemberUpdateResponse> updateMember(long memberId, List<URI> peerUrls);

  /** Removes a member. */
  CompletableFuture<MemberRemoveResponse> removeMember(long memberId);
}
