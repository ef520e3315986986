package dev.rondo.etcd.integration.jetcd.program;

import io.etcd.jetcd.Auth;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Cluster;
import io.etcd.jetcd.Maintenance;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.auth.Permission;
import io.etcd.jetcd.cluster.Member;
import io.etcd.jetcd.maintenance.AlarmMember;
import io.etcd.jetcd.maintenance.AlarmType;
import io.etcd.jetcd.maintenance.SnapshotResponse;
import io.etcd.jetcd.maintenance.StatusResponse;
import io.etcd.jetcd.watch.WatchResponse;
import io.grpc.Status;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.util.List;

/** Members, maintenance and users. The last scenario turns authentication on. */
final class OperatorScenarios extends Scenarios {

  public void maintenance() {
    Maintenance maintenance = client.getMaintenanceClient();
    String target = endpoint.replace("http://", "ip:///");
    StatusResponse status = await(maintenance.statusMember(target));
    note(
        "status",
        status.getLeader() == status.getHeader().getMemberId(),
        status.getDbSize() >= status.getDbSizeInUse(),
        status.isLearner(),
        status.getErrorList());
    note(
        "no endpoint of the client",
        failure(maintenance.statusMember(target.replace("127.0.0.1", "localhost"))));
    note("hash", await(maintenance.hashKV(target, 0)).getCompacted() > 0);
    note("hash of the future", failure(maintenance.hashKV(target, 1_000_000)));
    note("defragment", failure(maintenance.defragmentMember(target)));
    note(
        "alarms",
        await(maintenance.listAlarms()).getAlarms(),
        await(maintenance.alarmDisarm(new AlarmMember(1, AlarmType.NOSPACE))).getAlarms());
    note(
        "no alarm",
        thrown(() -> maintenance.alarmDisarm(new AlarmMember(0, AlarmType.NONE)).join()));
    note("move leader", failure(maintenance.moveLeader(MISSING)));
  }

  public void snapshot() throws IOException {
    Maintenance maintenance = client.getMaintenanceClient();
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    note(
        "pages and a digest",
        await(maintenance.snapshot(bytes)) == bytes.size(),
        bytes.size() % 512);
    Recorder<SnapshotResponse> pieces = new Recorder<>();
    maintenance.snapshot(pieces);
    note("observed", pieces.end(), pieces.next().getBlob().isEmpty());
    OutputStream closed = OutputStream.nullOutputStream();
    closed.close();
    note("cannot be written", failure(maintenance.snapshot(closed)));
  }

  public void members() {
    Cluster cluster = client.getClusterClient();
    Member only = await(cluster.listMember()).getMembers().get(0);
    note("listed", only.getName(), only.getClientURIs().contains(URI.create(endpoint)));
    Member learner =
        await(cluster.addMember(List.of(URI.create("unix://learner:1")), true)).getMember();
    note("added", learner.isLearner(), learner.getPeerURIs(), learner.getClientURIs());
    note("promoted", failure(cluster.promoteMember(learner.getId())));
    put("key", ""); // etcd may drop a change that follows another one at once
    note(
        "updated",
        await(cluster.updateMember(only.getId(), only.getPeerURIs())).getMembers().size());
    put("key", "");
    note("removed", await(cluster.removeMember(learner.getId())).getMembers().size());
    note("unknown", failure(cluster.promoteMember(MISSING)));
  }

  public void users() {
    Auth auth = client.getAuthClient();
    await(auth.roleAdd(bytes("role")));
    await(auth.roleGrantPermission(bytes("role"), bytes("a"), bytes("c"), Permission.Type.WRITE));
    await(auth.userAdd(bytes("user"), bytes("secret")));
    await(auth.userGrantRole(bytes("user"), bytes("role")));
    Permission granted = await(auth.roleGet(bytes("role"))).getPermissions().get(0);
    note("permission", granted.getPermType(), granted.getKey(), granted.getRangeEnd());
    note(
        "lists",
        await(auth.userList()).getUsers(),
        await(auth.roleList()).getRoles(),
        await(auth.userGet(bytes("user"))).getRoles());
    note("added twice", failure(auth.roleAdd(bytes("role"))));
    await(auth.roleRevokePermission(bytes("role"), bytes("a"), bytes("c")));
    await(auth.userRevokeRole(bytes("user"), bytes("role")));
    note(
        "revoked",
        await(auth.roleGet(bytes("role"))).getPermissions(),
        await(auth.userGet(bytes("user"))).getRoles());
    await(auth.roleDelete(bytes("role")));
    await(auth.userDelete(bytes("user")));
    note("deleted", failure(auth.userGet(bytes("user"))));
    note("enabled without root", failure(auth.authEnable()));
  }

  public void usersWhoLogIn() {
    Auth auth = client.getAuthClient();
    await(auth.userAdd(bytes("root"), bytes("old")));
    await(auth.userChangePassword(bytes("root"), bytes("secret")));
    await(auth.userGrantRole(bytes("root"), bytes("root")));
    await(auth.userAdd(bytes("guest"), bytes("secret")));
    await(auth.authEnable());
    try (Client root = as("root", "secret");
        Client guest = as("guest", "secret");
        Client mistaken = as("root", "old")) {
      note("nobody", failure(kv.get(bytes("key"))));
      note("guest", failure(guest.getKVClient().get(bytes("key"))));
      note(
          "guest locks",
          failure(
              guest
                  .getLockClient()
                  .lock(bytes("key"), await(guest.getLeaseClient().grant(60)).getID())));
      Recorder<WatchResponse> seen = new Recorder<>();
      try (Watch.Watcher watcher =
          guest.getWatchClient().watch(bytes("key"), seen::onNext, seen::onError)) {
        note("guest watches", seen.end().replaceAll(" '.*'", ""));
      }
      Status refusal =
          Status.fromThrowable(
              await(mistaken.getKVClient().get(bytes("key")).handle((none, failure) -> failure)));
      note("wrong password", refusal.getCode(), describe(refusal.getCause()));
      note(
          "root",
          failure(root.getKVClient().put(bytes("key"), bytes(""))),
          failure(root.getAuthClient().authDisable()));
    }
  }

  private Client as(String user, String password) {
    return builder().user(bytes(user)).password(bytes(password)).build();
  }
}
