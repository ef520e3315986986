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

/** Lists and changes the members. Calls fail with an {@code EtcdException}. */
public interface Cluster extends CloseableClient {
  /** Lists the members that one of them knows. */
  CompletableFuture<MemberListResponse> listMember();

  /** Adds a voting member. */
  CompletableFuture<MemberAddResponse> addMember(List<URI> peerUrls);

  /** Adds a voting member or a learner. */
  CompletableFuture<MemberAddResponse> addMember(List<URI> peerUrls, boolean isLearner);

  /** Gives a vote to a learner that has caught up. */
  CompletableFuture<MemberPromoteResponse> promoteMember(long memberId);

  /** Changes where the others reach a member. */
  CompletableFuture<MemberUpdateResponse> updateMember(long memberId, List<URI> peerUrls);

  /** Removes a member. */
  CompletableFuture<MemberRemoveResponse> removeMember(long memberId);
}
