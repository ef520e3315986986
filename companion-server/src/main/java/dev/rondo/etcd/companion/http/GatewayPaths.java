package dev.rondo.etcd.companion.http;

import static java.util.Map.entry;

import com.google.protobuf.Message;
import dev.rondo.etcd.companion.wire.ElectionGrpc;
import dev.rondo.etcd.companion.wire.LockGrpc;
import dev.rondo.etcd.wire.AuthGrpc;
import dev.rondo.etcd.wire.ClusterGrpc;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.LeaseGrpc;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import dev.rondo.etcd.wire.WatchGrpc;
import io.grpc.MethodDescriptor;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The paths of etcd's JSON gateway, and the RPC behind each. */
final class GatewayPaths {
  private static final Pattern VERSIONED = Pattern.compile("/v3(?:beta)?/(.*)");

  private static final Map<String, MethodDescriptor<? extends Message, ? extends Message>> RPCS =
      Map.ofEntries(
          entry("kv/range", KVGrpc.getRangeMethod()),
          entry("kv/put", KVGrpc.getPutMethod()),
          entry("kv/deleterange", KVGrpc.getDeleteRangeMethod()),
          entry("kv/txn", KVGrpc.getTxnMethod()),
          entry("kv/compaction", KVGrpc.getCompactMethod()),
          entry("watch", WatchGrpc.getWatchMethod()),
          entry("lease/grant", LeaseGrpc.getLeaseGrantMethod()),
          entry("lease/keepalive", LeaseGrpc.getLeaseKeepAliveMethod()),
          entry("lease/revoke", LeaseGrpc.getLeaseRevokeMethod()),
          entry("lease/timetolive", LeaseGrpc.getLeaseTimeToLiveMethod()),
          entry("lease/leases", LeaseGrpc.getLeaseLeasesMethod()),
          entry("kv/lease/revoke", LeaseGrpc.getLeaseRevokeMethod()),
          entry("kv/lease/timetolive", LeaseGrpc.getLeaseTimeToLiveMethod()),
          entry("kv/lease/leases", LeaseGrpc.getLeaseLeasesMethod()),
          entry("cluster/member/add", ClusterGrpc.getMemberAddMethod()),
          entry("cluster/member/remove", ClusterGrpc.getMemberRemoveMethod()),
          entry("cluster/member/update", ClusterGrpc.getMemberUpdateMethod()),
          entry("cluster/member/list", ClusterGrpc.getMemberListMethod()),
          entry("cluster/member/promote", ClusterGrpc.getMemberPromoteMethod()),
          entry("maintenance/alarm", MaintenanceGrpc.getAlarmMethod()),
          entry("maintenance/status", MaintenanceGrpc.getStatusMethod()),
          entry("maintenance/defragment", MaintenanceGrpc.getDefragmentMethod()),
          entry("maintenance/hash", MaintenanceGrpc.getHashMethod()),
          entry("maintenance/hashkv", MaintenanceGrpc.getHashKVMethod()),
          entry("maintenance/snapshot", MaintenanceGrpc.getSnapshotMethod()),
          entry("maintenance/transfer-leadership", MaintenanceGrpc.getMoveLeaderMethod()),
          entry("maintenance/downgrade", MaintenanceGrpc.getDowngradeMethod()),
          entry("auth/enable", AuthGrpc.getAuthEnableMethod()),
          entry("auth/disable", AuthGrpc.getAuthDisableMethod()),
          entry("auth/status", AuthGrpc.getAuthStatusMethod()),
          entry("auth/authenticate", AuthGrpc.getAuthenticateMethod()),
          entry("auth/user/add", AuthGrpc.getUserAddMethod()),
          entry("auth/user/get", AuthGrpc.getUserGetMethod()),
          entry("auth/user/list", AuthGrpc.getUserListMethod()),
          entry("auth/user/delete", AuthGrpc.getUserDeleteMethod()),
          entry("auth/user/changepw", AuthGrpc.getUserChangePasswordMethod()),
          entry("auth/user/grant", AuthGrpc.getUserGrantRoleMethod()),
          entry("auth/user/revoke", AuthGrpc.getUserRevokeRoleMethod()),
          entry("auth/role/add", AuthGrpc.getRoleAddMethod()),
          entry("auth/role/get", AuthGrpc.getRoleGetMethod()),
          entry("auth/role/list", AuthGrpc.getRoleListMethod()),
          entry("auth/role/delete", AuthGrpc.getRoleDeleteMethod()),
          entry("auth/role/grant", AuthGrpc.getRoleGrantPermissionMethod()),
          entry("auth/role/revoke", AuthGrpc.getRoleRevokePermissionMethod()),
          entry("lock/lock", LockGrpc.getLockMethod()),
          entry("lock/unlock", LockGrpc.getUnlockMethod()),
          entry("election/campaign", ElectionGrpc.getCampaignMethod()),
          entry("election/proclaim", ElectionGrpc.getProclaimMethod()),
          entry("election/leader", ElectionGrpc.getLeaderMethod()),
          entry("election/observe", ElectionGrpc.getObserveMethod()),
          entry("election/resign", ElectionGrpc.getResignMethod()));

  private GatewayPaths() {}

  @SuppressWarnings("unchecked") // requests are built from the prototype of the same RPC
  static @Nullable MethodDescriptor<Message, Message> find(String path) {
    var versioned = VERSIONED.matcher(path);
    return versioned.matches()
        ? (MethodDescriptor<Message, Message>) RPCS.get(versioned.group(1))
        : null;
  }
}
