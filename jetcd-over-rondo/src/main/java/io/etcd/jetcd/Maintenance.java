package io.etcd.jetcd;

import io.etcd.jetcd.maintenance.AlarmMember;
import io.etcd.jetcd.maintenance.AlarmResponse;
import io.etcd.jetcd.maintenance.DefragmentResponse;
import io.etcd.jetcd.maintenance.HashKVResponse;
import io.etcd.jetcd.maintenance.MoveLeaderResponse;
import io.etcd.jetcd.maintenance.SnapshotResponse;
import io.etcd.jetcd.maintenance.StatusResponse;
import io.etcd.jetcd.support.CloseableClient;
import io.grpc.stub.StreamObserver;
import java.io.OutputStream;
import java.net.URI;
import java.util.concurrent.CompletableFuture;

/**
 * Maintains members. A target is the URL of a member, which need not be an endpoint of the client.
 * Calls with a target fail with gRPC's {@code StatusRuntimeException}, the others with an {@code
 * EtcdException}.
 */
public interface Maintenance extends CloseableClient {
  /** Lists the alarms of all members. */
  CompletableFuture<AlarmResponse> listAlarms();

  /** Disarms the {@code NOSPACE} alarm of a member. */
  CompletableFuture<AlarmResponse> alarmDisarm(AlarmMember alarm);

  /** Makes another member the leader. */
  CompletableFuture<MoveLeaderResponse> moveLeader(long memberId);

  /**
   * Writes a backup, and returns its size in bytes. Has no timeout, and does not close the stream.
   */
  CompletableFuture<Long> snapshot(OutputStream destination);

  /** Delivers a backup piece by piece. Has no timeout. */
  void snapshot(StreamObserver<SnapshotResponse> observer);

  /** Returns the status of a member. */
  CompletableFuture<StatusResponse> statusMember(String target);

  /**
   * Returns the status of a member.
   *
   * @deprecated pass the target as a string
   */
  @Deprecated
  default CompletableFuture<StatusResponse> statusMember(URI target) {
    return statusMember(target.toString());
  }

  /** Shrinks the database file of a member. Has no timeout. */
  CompletableFuture<DefragmentResponse> defragmentMember(String target);

  /**
   * Shrinks the database file of a member. Has no timeout.
   *
   * @deprecated pass the target as a string
   */
  @Deprecated
  default CompletableFuture<DefragmentResponse> defragmentMember(URI target) {
    return defragmentMember(target.toString());
  }

  /** Hashes a member's keys up to a revision, or all for 0. Has no timeout. */
  CompletableFuture<HashKVResponse> hashKV(String target, long revision);

  /**
   * Hashes a member's keys up to a revision, or all for 0. Has no timeout.
   *
   * @deprecated pass the target as a string
   */
  @Deprecated
  default CompletableFuture<HashKVResponse> hashKV(URI target, long revision) {
    return hashKV(target.toString(), revision);
  }
}
