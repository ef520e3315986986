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
 * The client for maintenance tasks: alarms, snapshots, leader transfers, and the status,
 * defragmentation and hashing of individual members. Thread-safe.
 *
 * <p>Some methods take a {@code target}, which is the URL of one member. That member does not have
 * to be one of the client's endpoints. The futures of those methods fail with gRPC's {@code
 * StatusRuntimeException}. The futures of the other methods fail with an {@code EtcdException}.
 */
public interface Maintenance extends CloseableClient {
  /** Lists the alarms of all members. */
  CompletableFuture<AlarmResponse> listAlarms();

  /** Clears a member's {@code NOSPACE} alarm. This method cannot clear other types of alarms. */
  CompletableFuture<AlarmResponse> alarmDisarm(AlarmMember alarm);

  /** Transfers the leadership of the etcd cluster to the given member. */
  CompletableFuture<MoveLeaderResponse> moveLeader(long memberId);

  /**
   * Writes a snapshot (a backup) of etcd's database to {@code destination}, and returns its size in
   * bytes. The call has no timeout, and does not close the stream.
   */
  CompletableFuture<Long> snapshot(OutputStream destination);

  /**
   * Streams a snapshot (a backup) of etcd's database to {@code observer}, in chunks. The call has
   * no timeout.
   */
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

  /** Defragments a member's database file, to release unused space. The call has no timeout. */
  CompletableFuture<DefragmentResponse> defragmentMember(String target);

  /**
   * Defragments a member's database file, to release unused space. The call has no timeout.
   *
   * @deprecated pass the target as a string
   */
  @Deprecated
  default CompletableFuture<DefragmentResponse> defragmentMember(URI target) {
    return defragmentMember(target.toString());
  }

  /**
   * Computes a hash of a member's keys and values up to {@code revision}, or up to the current
   * revision if {@code revision} is 0. The call has no timeout.
   */
  CompletableFuture<HashKVResponse> hashKV(String target, long revision);

  /**
   * Computes a hash of a member's keys and values up to {@code revision}, or up to the current
   * revision if {@code revision} is 0. The call has no timeout.
   *
   * @deprecated pass the target as a string
   */
  @Deprecated
  default CompletableFuture<HashKVResponse> hashKV(URI target, long revision) {
    return hashKV(target.toString(), revision);
  }
}
