package dev.rondo.etcd.balancer.internal;

import static dev.rondo.etcd.balancer.internal.Rpc.Idempotency.BLOCKING;
import static dev.rondo.etcd.balancer.internal.Rpc.Idempotency.READ;
import static dev.rondo.etcd.balancer.internal.Rpc.Idempotency.REPEATABLE;
import static dev.rondo.etcd.balancer.internal.Rpc.Idempotency.WRITE;
import static dev.rondo.etcd.balancer.internal.Rpc.Trait.CONFIRMED_REVISION;
import static dev.rondo.etcd.balancer.internal.Rpc.Trait.LEADER;
import static dev.rondo.etcd.balancer.internal.Rpc.Trait.LEARNERS;
import static dev.rondo.etcd.balancer.internal.Rpc.Trait.OVERLAPPING_ATTEMPTS;
import static dev.rondo.etcd.balancer.internal.Rpc.Trait.RETURNS_DATA;
import static dev.rondo.etcd.balancer.internal.Rpc.Trait.WITHOUT_QUORUM;
import static dev.rondo.etcd.balancer.internal.Rpc.Trait.WRITES_KEYS;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.wire.AlarmRequest;
import dev.rondo.etcd.wire.AlarmResponse;
import dev.rondo.etcd.wire.AuthDisableRequest;
import dev.rondo.etcd.wire.AuthDisableResponse;
import dev.rondo.etcd.wire.AuthEnableRequest;
import dev.rondo.etcd.wire.AuthEnableResponse;
import dev.rondo.etcd.wire.AuthGrpc;
import dev.rondo.etcd.wire.AuthRoleAddRequest;
import dev.rondo.etcd.wire.AuthRoleAddResponse;
import dev.rondo.etcd.wire.AuthRoleDeleteRequest;
import dev.rondo.etcd.wire.AuthRoleDeleteResponse;
import dev.rondo.etcd.wire.AuthRoleGetRequest;
import dev.rondo.etcd.wire.AuthRoleGetResponse;
import dev.rondo.etcd.wire.AuthRoleGrantPermissionRequest;
import dev.rondo.etcd.wire.AuthRoleGrantPermissionResponse;
import dev.rondo.etcd.wire.AuthRoleListRequest;
import dev.rondo.etcd.wire.AuthRoleListResponse;
import dev.rondo.etcd.wire.AuthRoleRevokePermissionRequest;
import dev.rondo.etcd.wire.AuthRoleRevokePermissionResponse;
import dev.rondo.etcd.wire.AuthStatusRequest;
import dev.rondo.etcd.wire.AuthStatusResponse;
import dev.rondo.etcd.wire.AuthUserAddRequest;
import dev.rondo.etcd.wire.AuthUserAddResponse;
import dev.rondo.etcd.wire.AuthUserChangePasswordRequest;
import dev.rondo.etcd.wire.AuthUserChangePasswordResponse;
import dev.rondo.etcd.wire.AuthUserDeleteRequest;
import dev.rondo.etcd.wire.AuthUserDeleteResponse;
import dev.rondo.etcd.wire.AuthUserGetRequest;
import dev.rondo.etcd.wire.AuthUserGetResponse;
import dev.rondo.etcd.wire.AuthUserGrantRoleRequest;
import dev.rondo.etcd.wire.AuthUserGrantRoleResponse;
import dev.rondo.etcd.wire.AuthUserListRequest;
import dev.rondo.etcd.wire.AuthUserListResponse;
import dev.rondo.etcd.wire.AuthUserRevokeRoleRequest;
import dev.rondo.etcd.wire.AuthUserRevokeRoleResponse;
import dev.rondo.etcd.wire.AuthenticateRequest;
import dev.rondo.etcd.wire.AuthenticateResponse;
import dev.rondo.etcd.wire.ClusterGrpc;
import dev.rondo.etcd.wire.CompactionRequest;
import dev.rondo.etcd.wire.CompactionResponse;
import dev.rondo.etcd.wire.DefragmentRequest;
import dev.rondo.etcd.wire.DefragmentResponse;
import dev.rondo.etcd.wire.DeleteRangeRequest;
import dev.rondo.etcd.wire.DeleteRangeResponse;
import dev.rondo.etcd.wire.HashKVRequest;
import dev.rondo.etcd.wire.HashKVResponse;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.LeaseGrantRequest;
import dev.rondo.etcd.wire.LeaseGrantResponse;
import dev.rondo.etcd.wire.LeaseGrpc;
import dev.rondo.etcd.wire.LeaseKeepAliveRequest;
import dev.rondo.etcd.wire.LeaseKeepAliveResponse;
import dev.rondo.etcd.wire.LeaseLeasesRequest;
import dev.rondo.etcd.wire.LeaseLeasesResponse;
import dev.rondo.etcd.wire.LeaseRevokeRequest;
import dev.rondo.etcd.wire.LeaseRevokeResponse;
import dev.rondo.etcd.wire.LeaseTimeToLiveRequest;
import dev.rondo.etcd.wire.LeaseTimeToLiveResponse;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import dev.rondo.etcd.wire.MemberAddRequest;
import dev.rondo.etcd.wire.MemberAddResponse;
import dev.rondo.etcd.wire.MemberListRequest;
import dev.rondo.etcd.wire.MemberListResponse;
import dev.rondo.etcd.wire.MemberPromoteRequest;
import dev.rondo.etcd.wire.MemberPromoteResponse;
import dev.rondo.etcd.wire.MemberRemoveRequest;
import dev.rondo.etcd.wire.MemberRemoveResponse;
import dev.rondo.etcd.wire.MemberUpdateRequest;
import dev.rondo.etcd.wire.MemberUpdateResponse;
import dev.rondo.etcd.wire.MoveLeaderRequest;
import dev.rondo.etcd.wire.MoveLeaderResponse;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.PutResponse;
import dev.rondo.etcd.wire.RangeRequest;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.SnapshotRequest;
import dev.rondo.etcd.wire.SnapshotResponse;
import dev.rondo.etcd.wire.StatusRequest;
import dev.rondo.etcd.wire.StatusResponse;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import dev.rondo.etcd.wire.WatchGrpc;
import dev.rondo.etcd.wire.WatchProgressRequest;
import dev.rondo.etcd.wire.WatchRequest;
import dev.rondo.etcd.wire.WatchResponse;
import io.grpc.MethodDescriptor;
import java.util.Set;
import java.util.function.Function;

/**
 * The table of etcd's RPCs, which says how each one is routed and retried. A gRPC method has
 * several entries if its properties depend on the request. Each service has its own nested class,
 * so that an application loads only the message classes that it uses.
 */
public final class Rpcs {
  private Rpcs() {}

  /** The RPCs of the key-value service. */
  public static final class Kv {
    public static final Rpc<RangeRequest, RangeResponse> GET =
        read("get", KVGrpc.getRangeMethod(), RangeResponse::getHeader)
            .with(CONFIRMED_REVISION, RETURNS_DATA);

    /** A get that only tests the quorum, and so also works on a member with damaged data. */
    public static final Rpc<RangeRequest, RangeResponse> QUORUM_GET = GET.without(RETURNS_DATA);

    /**
     * A request for {@link #GET} that returns no keys, but needs a quorum like any other
     * linearizable read.
     */
    public static final RangeRequest EMPTY_READ =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFrom(new byte[1]))
            .setCountOnly(true)
            .build();

    /** A serializable get. */
    public static final Rpc<RangeRequest, RangeResponse> LOCAL_GET =
        local("get", KVGrpc.getRangeMethod(), RangeResponse::getHeader).with(LEARNERS);

    public static final Rpc<PutRequest, PutResponse> PUT =
        write("put", KVGrpc.getPutMethod(), PutResponse::getHeader)
            .with(CONFIRMED_REVISION, WRITES_KEYS);

    /**
     * A put that is safe to retry, because only this client writes the key, and it sends one
     * request at a time.
     */
    public static final Rpc<PutRequest, PutResponse> REPEATABLE_PUT = PUT.as(REPEATABLE);

    public static final Rpc<DeleteRangeRequest, DeleteRangeResponse> DELETE =
        write("delete", KVGrpc.getDeleteRangeMethod(), DeleteRangeResponse::getHeader)
            .with(CONFIRMED_REVISION, WRITES_KEYS);

    /** A delete that is safe to retry, because nobody creates the key again. */
    public static final Rpc<DeleteRangeRequest, DeleteRangeResponse> REPEATABLE_DELETE =
        DELETE.as(REPEATABLE);

    public static final Rpc<TxnRequest, TxnResponse> TXN =
        write("txn", KVGrpc.getTxnMethod(), TxnResponse::getHeader)
            .with(CONFIRMED_REVISION, WRITES_KEYS);

    /** A transaction whose comparisons make a second attempt harmless. */
    public static final Rpc<TxnRequest, TxnResponse> REPEATABLE_TXN =
        TXN.as(REPEATABLE).with(OVERLAPPING_ATTEMPTS);

    /** A transaction that only reads. */
    public static final Rpc<TxnRequest, TxnResponse> READ_TXN =
        read("txn", KVGrpc.getTxnMethod(), TxnResponse::getHeader)
            .with(CONFIRMED_REVISION, RETURNS_DATA);

    /** A transaction that combines the linearizable single-key gets of concurrent callers. */
    public static final Rpc<TxnRequest, TxnResponse> BATCHED_GETS =
        READ_TXN.with(Rpc.Trait.BATCH_OF_GETS);

    /**
     * A transaction that a member answers from its local data, but only while it has a leader. The
     * revision in the response may be outdated.
     */
    public static final Rpc<TxnRequest, TxnResponse> UNCONFIRMED_TXN = READ_TXN.unchecked();

    /** A transaction that contains only comparisons and serializable gets. */
    public static final Rpc<TxnRequest, TxnResponse> LOCAL_TXN =
        local("txn", KVGrpc.getTxnMethod(), TxnResponse::getHeader);

    /**
     * An empty transaction that checks whether etcd is out of space before deletes are sent as a
     * batch. It is routed like a write, and etcd rejects it only if the store is full.
     */
    public static final Rpc<TxnRequest, TxnResponse> SPACE_CHECK =
        write("delete", KVGrpc.getTxnMethod(), TxnResponse::getHeader)
            .as(REPEATABLE)
            .with(WITHOUT_QUORUM);

    public static final Rpc<CompactionRequest, CompactionResponse> COMPACT =
        write("compact", KVGrpc.getCompactMethod(), CompactionResponse::getHeader)
            .with(CONFIRMED_REVISION);

    private Kv() {}
  }

  /** The RPC of the watch service. */
  public static final class Watch {
    public static final Rpc<WatchRequest, WatchResponse> STREAM =
        read("watch", WatchGrpc.getWatchMethod(), WatchResponse::getHeader);

    /**
     * The lowest watch ID that the client requests. etcd uses the requested IDs, whereas etcd's
     * gRPC proxy assigns its own, counting from 0. The proxy never reaches a value this high, so
     * the ID in a response shows whether the stream goes through that proxy.
     */
    public static final long FIRST_ID = 1L << 40;

    /**
     * Requests a progress notification for all watches on a stream. It must never be sent to etcd's
     * gRPC proxy, which does not answer it and, before 3.4.19, crashes on it.
     */
    public static final WatchRequest PROGRESS =
        WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build();

    private Watch() {}
  }

  /** The RPCs of the lease service. */
  public static final class Lease {
    /**
     * A grant is safe to retry, because the client chooses the lease ID and sends it in the
     * request.
     */
    public static final Rpc<LeaseGrantRequest, LeaseGrantResponse> GRANT =
        write("lease grant", LeaseGrpc.getLeaseGrantMethod(), LeaseGrantResponse::getHeader)
            .as(REPEATABLE);

    public static final Rpc<LeaseRevokeRequest, LeaseRevokeResponse> REVOKE =
        write("lease revoke", LeaseGrpc.getLeaseRevokeMethod(), LeaseRevokeResponse::getHeader)
            .as(REPEATABLE);

    public static final Rpc<LeaseKeepAliveRequest, LeaseKeepAliveResponse> KEEP_ALIVE =
        write(
                "lease keep-alive",
                LeaseGrpc.getLeaseKeepAliveMethod(),
                LeaseKeepAliveResponse::getHeader)
            .as(REPEATABLE);

    public static final Rpc<LeaseTimeToLiveRequest, LeaseTimeToLiveResponse> TIME_TO_LIVE =
        read(
            "lease time to live",
            LeaseGrpc.getLeaseTimeToLiveMethod(),
            LeaseTimeToLiveResponse::getHeader);

    public static final Rpc<LeaseLeasesRequest, LeaseLeasesResponse> LIST =
        read("lease list", LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesResponse::getHeader);

    private Lease() {}
  }

  /** The RPCs of the cluster service, which list and change the members. */
  public static final class Cluster {
    /**
     * A request for {@link #LIST} whose response a quorum confirms. etcd supports this from version
     * 3.5.
     */
    public static final MemberListRequest LINEARIZABLE_LIST_REQUEST =
        MemberListRequest.newBuilder().setLinearizable(true).build();

    public static final Rpc<MemberListRequest, MemberListResponse> LIST =
        read("member list", ClusterGrpc.getMemberListMethod(), MemberListResponse::getHeader);

    /** Lists the members from one member's local state, which needs no leader. */
    public static final Rpc<MemberListRequest, MemberListResponse> LOCAL_LIST =
        local("member list", ClusterGrpc.getMemberListMethod(), MemberListResponse::getHeader);

    public static final Rpc<MemberAddRequest, MemberAddResponse> ADD =
        write("member add", ClusterGrpc.getMemberAddMethod(), MemberAddResponse::getHeader);

    public static final Rpc<MemberPromoteRequest, MemberPromoteResponse> PROMOTE =
        write(
            "member promote",
            ClusterGrpc.getMemberPromoteMethod(),
            MemberPromoteResponse::getHeader);

    public static final Rpc<MemberUpdateRequest, MemberUpdateResponse> UPDATE =
        write(
            "member update", ClusterGrpc.getMemberUpdateMethod(), MemberUpdateResponse::getHeader);

    public static final Rpc<MemberRemoveRequest, MemberRemoveResponse> REMOVE =
        write(
            "member remove", ClusterGrpc.getMemberRemoveMethod(), MemberRemoveResponse::getHeader);

    private Cluster() {}
  }

  /** The RPCs of the maintenance service, for alarms and for operations on a single member. */
  public static final class Maintenance {
    public static final Rpc<StatusRequest, StatusResponse> STATUS =
        local("status", MaintenanceGrpc.getStatusMethod(), StatusResponse::getHeader)
            .with(LEARNERS);

    public static final Rpc<AlarmRequest, AlarmResponse> ALARM_LIST =
        read("alarm list", MaintenanceGrpc.getAlarmMethod(), AlarmResponse::getHeader);

    public static final Rpc<AlarmRequest, AlarmResponse> ALARM_DISARM =
        write("alarm disarm", MaintenanceGrpc.getAlarmMethod(), AlarmResponse::getHeader)
            .as(REPEATABLE);

    public static final Rpc<DefragmentRequest, DefragmentResponse> DEFRAGMENT =
        local("defragment", MaintenanceGrpc.getDefragmentMethod(), DefragmentResponse::getHeader)
            .as(BLOCKING)
            .with(LEARNERS);

    public static final Rpc<HashKVRequest, HashKVResponse> HASH_KV =
        local("hash kv", MaintenanceGrpc.getHashKVMethod(), HashKVResponse::getHeader)
            .with(LEARNERS);

    public static final Rpc<MoveLeaderRequest, MoveLeaderResponse> MOVE_LEADER =
        write("move leader", MaintenanceGrpc.getMoveLeaderMethod(), MoveLeaderResponse::getHeader);

    public static final Rpc<SnapshotRequest, SnapshotResponse> SNAPSHOT =
        local("snapshot", MaintenanceGrpc.getSnapshotMethod(), SnapshotResponse::getHeader)
            .with(LEARNERS);

    private Maintenance() {}
  }

  /** The RPCs of the auth service, for authentication, users and roles. */
  public static final class Auth {
    public static final Rpc<AuthenticateRequest, AuthenticateResponse> LOGIN =
        write("login", AuthGrpc.getAuthenticateMethod(), AuthenticateResponse::getHeader)
            .as(Rpc.Idempotency.LOGIN);

    public static final Rpc<AuthEnableRequest, AuthEnableResponse> ENABLE =
        write("auth enable", AuthGrpc.getAuthEnableMethod(), AuthEnableResponse::getHeader);

    public static final Rpc<AuthDisableRequest, AuthDisableResponse> DISABLE =
        write("auth disable", AuthGrpc.getAuthDisableMethod(), AuthDisableResponse::getHeader);

    public static final Rpc<AuthStatusRequest, AuthStatusResponse> STATUS =
        read("auth status", AuthGrpc.getAuthStatusMethod(), AuthStatusResponse::getHeader);

    public static final Rpc<AuthUserAddRequest, AuthUserAddResponse> USER_ADD =
        write("user add", AuthGrpc.getUserAddMethod(), AuthUserAddResponse::getHeader);

    public static final Rpc<AuthUserDeleteRequest, AuthUserDeleteResponse> USER_DELETE =
        write("user delete", AuthGrpc.getUserDeleteMethod(), AuthUserDeleteResponse::getHeader);

    public static final Rpc<AuthUserChangePasswordRequest, AuthUserChangePasswordResponse>
        USER_CHANGE_PASSWORD =
            write(
                "user change password",
                AuthGrpc.getUserChangePasswordMethod(),
                AuthUserChangePasswordResponse::getHeader);

    public static final Rpc<AuthUserGetRequest, AuthUserGetResponse> USER_GET =
        read("user get", AuthGrpc.getUserGetMethod(), AuthUserGetResponse::getHeader);

    public static final Rpc<AuthUserListRequest, AuthUserListResponse> USER_LIST =
        read("user list", AuthGrpc.getUserListMethod(), AuthUserListResponse::getHeader);

    public static final Rpc<AuthUserGrantRoleRequest, AuthUserGrantRoleResponse> USER_GRANT_ROLE =
        write(
            "user grant role",
            AuthGrpc.getUserGrantRoleMethod(),
            AuthUserGrantRoleResponse::getHeader);

    public static final Rpc<AuthUserRevokeRoleRequest, AuthUserRevokeRoleResponse>
        USER_REVOKE_ROLE =
            write(
                "user revoke role",
                AuthGrpc.getUserRevokeRoleMethod(),
                AuthUserRevokeRoleResponse::getHeader);

    public static final Rpc<AuthRoleAddRequest, AuthRoleAddResponse> ROLE_ADD =
        write("role add", AuthGrpc.getRoleAddMethod(), AuthRoleAddResponse::getHeader);

    public static final Rpc<AuthRoleDeleteRequest, AuthRoleDeleteResponse> ROLE_DELETE =
        write("role delete", AuthGrpc.getRoleDeleteMethod(), AuthRoleDeleteResponse::getHeader);

    public static final Rpc<AuthRoleGetRequest, AuthRoleGetResponse> ROLE_GET =
        read("role get", AuthGrpc.getRoleGetMethod(), AuthRoleGetResponse::getHeader);

    public static final Rpc<AuthRoleListRequest, AuthRoleListResponse> ROLE_LIST =
        read("role list", AuthGrpc.getRoleListMethod(), AuthRoleListResponse::getHeader);

    public static final Rpc<AuthRoleGrantPermissionRequest, AuthRoleGrantPermissionResponse>
        ROLE_GRANT_PERMISSION =
            write(
                "role grant permission",
                AuthGrpc.getRoleGrantPermissionMethod(),
                AuthRoleGrantPermissionResponse::getHeader);

    public static final Rpc<AuthRoleRevokePermissionRequest, AuthRoleRevokePermissionResponse>
        ROLE_REVOKE_PERMISSION =
            write(
                "role revoke permission",
                AuthGrpc.getRoleRevokePermissionMethod(),
                AuthRoleRevokePermissionResponse::getHeader);

    private Auth() {}
  }

  /** Returns an RPC that a member serves on its own, without a leader. Its kind is {@code READ}. */
  private static <Q, R> Rpc<Q, R> local(
      String operation, MethodDescriptor<Q, R> method, Function<R, ResponseHeader> header) {
    return new Rpc<>(
        operation, method, header, READ, Set.of(), Function.identity(), Integer.MAX_VALUE);
  }

  /** Returns a read that needs a leader. */
  private static <Q, R> Rpc<Q, R> read(
      String operation, MethodDescriptor<Q, R> method, Function<R, ResponseHeader> header) {
    return local(operation, method, header).with(LEADER);
  }

  /**
   * Returns an RPC that needs a leader and has the kind {@code WRITE}, so that it is not applied
   * twice.
   */
  private static <Q, R> Rpc<Q, R> write(
      String operation, MethodDescriptor<Q, R> method, Function<R, ResponseHeader> header) {
    return read(operation, method, header).as(WRITE);
  }
}
