package dev.rondo.etcd.cluster.maintenance;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.internal.Blocking;
import dev.rondo.etcd.balancer.internal.Calls;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/**
 * Monitors, backs up and defragments individual members. Safe for use by many threads.
 *
 * <pre>{@code
 * MaintenanceClient maintenance = MaintenanceClient.over(connection);
 * Endpoint endpoint = Endpoint.parse("https://10.0.0.1:2379");
 * MemberStatus status = maintenance.status(endpoint);
 * if (status.dbSizeInUse() < status.dbSize() / 2) {
 *   maintenance.defragment(endpoint);
 * }
 * maintenance.snapshot(endpoint, Path.of("backup.db"));
 * }</pre>
 *
 * <p>Methods with an endpoint send their request only to that endpoint, over the existing
 * connection, and do not retry it. An endpoint that does not belong to the connection causes an
 * {@link IllegalArgumentException}. All methods throw an {@link EtcdException} if the call fails.
 *
 * <p>If an endpoint stands for several members, such a request goes to the first of {@link
 * EndpointStatus#members}. Methods with a {@link MemberId} reach each of them. They wait for a
 * connection to that member until the timeout, and then fail with {@link Code#UNAVAILABLE}. Behind
 * a balancer of requests, such as nginx, no member can be chosen.
 */
public class MaintenanceClient {
  private final Calls calls;
  private final AsyncMaintenanceClient direct; // completes on I/O threads: only for Blocking.await

  MaintenanceClient(Calls calls) {
    this.calls = calls;
    this.direct = new AsyncMaintenanceClient(calls);
  }

  /** Returns a client that uses {@code connection}. The caller closes the connection. */
  public static MaintenanceClient over(Connection connection) {
    return new MaintenanceClient(Calls.over(connection));
  }

  /** Returns a client with changed call settings; {@code changes} receives the current ones. */
  public MaintenanceClient with(Consumer<CallSettings.Builder> changes) {
    return with(calls.settings().with(changes));
  }

  /** Returns a client with these call settings in place of all current ones. */
  public MaintenanceClient with(CallSettings settings) {
    requireNonNull(settings, "settings");
    return new MaintenanceClient(calls.with(settings));
  }

  /** Returns a client with the same operations that does not block. */
  public AsyncMaintenanceClient async() {
    return new AsyncMaintenanceClient(calls.async());
  }

  /** Returns the status of the member at an endpoint. This works without a leader. */
  public MemberStatus status(Endpoint endpoint) {
    return Blocking.await(direct.status(endpoint));
  }

  /** As {@link #status}, for the member with this ID. */
  public MemberStatus statusOfMember(MemberId member) {
    return Blocking.await(direct.statusOfMember(member));
  }

  /** Lists the alarms of the whole cluster. */
  public List<Alarm> alarms() {
    return Blocking.await(direct.alarms());
  }

  /**
   * Returns the {@link AlarmType#CORRUPT} and {@link AlarmType#NOSPACE} alarms that the connection
   * has last seen, for meters and health checks. Makes no call and does not block.
   *
   * <p>The connection checks the alarms every five seconds while it makes calls, and about once a
   * minute while it is idle. The list is empty if the user may not read the status of the members.
   * Use {@link #alarms} to ask etcd for the current list.
   */
  public List<Alarm> knownAlarms() {
    return AsyncMaintenanceClient.convert(calls.knownAlarms());
  }

  /**
   * Disarms one alarm. Returns it, or an empty list if it was not raised.
   *
   * <p>The server raises an alarm again if its cause persists. Before disarming {@link
   * AlarmType#NOSPACE}, free space by compaction and {@link #defragment}.
   */
  public List<Alarm> disarm(Alarm alarm) {
    return Blocking.await(direct.disarm(alarm));
  }

  /**
   * Rewrites the backend file of a member without its free pages.
   *
   * <p>The member does not respond to other requests in the meantime, so defragment one member
   * after another. The call takes about as long as writing the file. Set a sufficient timeout with
   * {@link #with(Consumer)} and {@link CallSettings.Builder#timeout}. If the timeout expires, the
   * server still completes the operation.
   *
   * <p>A leader cannot renew leases meanwhile, so {@linkplain #moveLeader move the leadership} away
   * first.
   */
  public void defragment(Endpoint endpoint) {
    Blocking.await(direct.defragment(endpoint));
  }

  /** As {@link #defragment}, for the member with this ID. */
  public void defragmentMember(MemberId member) {
    Blocking.await(direct.defragmentMember(member));
  }

  /**
   * Returns a hash of all keys and values of a member up to a revision, to compare members with
   * each other. This works without a leader.
   *
   * @param revision the last revision to include, or {@link Revision#NONE} for the newest; fails
   *     with {@link Code#COMPACTED} or {@link Code#FUTURE_REVISION} if the member does not have it
   */
  public KeyValueHash hashKv(Endpoint endpoint, Revision revision) {
    return Blocking.await(direct.hashKv(endpoint, revision));
  }

  /** As {@link #hashKv}, for the member with this ID. */
  public KeyValueHash hashKvOfMember(MemberId member, Revision revision) {
    return Blocking.await(direct.hashKvOfMember(member, revision));
  }

  /**
   * Transfers the leadership to another member.
   *
   * <p>Only the leader can do this. The other members refuse the request, so the client tries one
   * endpoint after another until it reaches the leader.
   *
   * @param target a voting member; otherwise the call fails with {@link Code#BAD_LEADER_TRANSFEREE}
   * @throws EtcdException for example with {@link Code#NOT_LEADER} if no endpoint of the connection
   *     has become the leader until the timeout
   */
  public void moveLeader(MemberId target) {
    Blocking.await(direct.moveLeader(target));
  }

  /**
   * Writes a backup of a member to a file; see {@link #snapshot(Endpoint, Path, SnapshotProgress)}.
   */
  public Snapshot snapshot(Endpoint endpoint, Path file) {
    return snapshot(endpoint, file, (writtenBytes, remainingBytes) -> {});
  }

  /**
   * Writes a backup of a member to a file, which {@code etcdctl} and {@code etcdutl} can restore.
   * This works without a leader. The backup has only what that member has applied, so it may lack
   * writes that other members have acknowledged; {@link Snapshot#revision} says where it ends.
   *
   * <p>The client writes to a temporary file in the same directory, whose name begins with that of
   * {@code file} and ends with {@code .part}. When the backup is complete, its digest is verified
   * and the data is on disk, the temporary file replaces {@code file}. If the call fails, an
   * existing {@code file} stays unchanged and the temporary file is deleted; it remains only if the
   * process is killed. Where the system supports file permissions, only the owner can access the
   * files.
   *
   * <p>The duration of the whole backup is not limited. {@link CallSettings#timeout} is the maximum
   * time that the server may send no data; the client detects this after at most twice that time.
   *
   * @param file the file to write; its directory must exist
   * @param progress is notified after each piece
   * @throws IllegalArgumentException if {@code file} is a directory, or if its directory does not
   *     exist
   * @throws java.io.UncheckedIOException if the file cannot be written
   * @throws EtcdException for example with {@link Code#MALFORMED_RESPONSE} if the data is
   *     incomplete or does not match its digest
   */
  public Snapshot snapshot(Endpoint endpoint, Path file, SnapshotProgress progress) {
    return Blocking.await(direct.snapshot(endpoint, file, progress));
  }

  /** As {@link #snapshot(Endpoint, Path)}, for the member with this ID. */
  public Snapshot snapshotOfMember(MemberId member, Path file) {
    return Blocking.await(direct.snapshotOfMember(member, file));
  }

  /** As {@link #snapshot(Endpoint, Path, SnapshotProgress)}, for the member with this ID. */
  public Snapshot snapshotOfMember(MemberId member, Path file, SnapshotProgress progress) {
    return Blocking.await(direct.snapshotOfMember(member, file, progress));
  }

  @Override
  public String toString() {
    return "MaintenanceClient[settings=" + calls.settings() + "]";
  }
}
