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
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/**
 * Inspects and maintains etcd members: reads their status, defragments them, hashes their data and
 * takes backups. Also lists and disarms alarms, and transfers the leadership. Get an instance from
 * {@code Etcd.maintenance()} or {@link #over}. Immutable and thread-safe.
 *
 * <pre>{@code
 * MaintenanceClient maintenance = MaintenanceClient.over(connection);
 * Endpoint endpoint = Endpoint.parse("https://10.0.0.1:2379");
 * maintenance.defragmentCluster();
 * maintenance.snapshot(endpoint, Path.of("backup.db"));
 * }</pre>
 *
 * <p>There are two ways to select the member:
 *
 * <ul>
 *   <li><b>By endpoint.</b> A method that takes an {@link Endpoint} sends its request only to that
 *       endpoint, over the existing connection, and never fails over to another endpoint. If the
 *       endpoint is not one of the connection's endpoints, the method throws an {@link
 *       IllegalArgumentException}. If several members are behind the endpoint, as with a load
 *       balancer or a Kubernetes Service, the request goes to the first member in {@link
 *       EndpointStatus#members}.
 *   <li><b>By member ID.</b> A method that takes a {@link MemberId}, such as {@link
 *       #statusOfMember}, can reach any member. If no endpoint leads to the member, the client
 *       connects to the member's advertised client URL for this call, with the client's TLS
 *       settings and {@linkplain dev.rondo.etcd.balancer.MemberSync.Builder#mapping URL mapping}.
 *       It sends a password or token only after the server has reported the right cluster ID and
 *       member ID. If that does not work, the call fails with {@link Code#UNAVAILABLE} after about
 *       3 s. While an endpoint is disconnected or leads to several members, the call instead waits
 *       for the member until the call timeout expires.
 * </ul>
 *
 * <p>Behind an L7 (gRPC) load balancer such as nginx, the load balancer chooses the member for each
 * request. You can then select a member only by its ID, and only if its advertised URL is
 * reachable.
 *
 * <p>The methods block; {@link #async()} returns a client that does not. If a call fails, the
 * method throws an {@link EtcdException}.
 */
public class MaintenanceClient {
  private final Calls calls;

  /**
   * Implements the blocking methods. Its futures complete on I/O threads, so they may only be
   * passed to {@link Blocking#await}, and must never reach the application.
   */
  private final AsyncMaintenanceClient direct;

  MaintenanceClient(Calls calls) {
    this.calls = calls;
    this.direct = new AsyncMaintenanceClient(calls);
  }

  /**
   * Returns a client that sends its calls over {@code connection}. The client does not own the
   * connection, so you remain responsible for closing the connection.
   */
  public static MaintenanceClient over(Connection connection) {
    return new MaintenanceClient(Calls.over(connection));
  }

  /**
   * Returns a copy of this client with modified call settings, such as a different timeout. This
   * client is not changed.
   *
   * @param changes modifies a builder that starts with this client's current settings
   */
  public MaintenanceClient with(Consumer<CallSettings.Builder> changes) {
    return with(calls.settings().with(changes));
  }

  /**
   * Returns a copy of this client that uses {@code settings} instead of all of its current call
   * settings. This client is not changed.
   */
  public MaintenanceClient with(CallSettings settings) {
    requireNonNull(settings, "settings");
    return new MaintenanceClient(calls.with(settings));
  }

  /** Returns a client that has the same operations, but returns futures instead of blocking. */
  public AsyncMaintenanceClient async() {
    return new AsyncMaintenanceClient(calls.async());
  }

  /**
   * Returns the status of the member at an endpoint, including its etcd version, database size and
   * leader. This call works even if the cluster has no leader.
   */
  public MemberStatus status(Endpoint endpoint) {
    return Blocking.await(direct.status(endpoint));
  }

  /** Returns the status of the member with this ID. Otherwise works like {@link #status}. */
  public MemberStatus statusOfMember(MemberId member) {
    return Blocking.await(direct.statusOfMember(member));
  }

  /**
   * Asks etcd for the active alarms of all members.
   *
   * <p>This call needs a quorum. For metrics and health checks, use {@link #knownAlarms}, which
   * sends no request.
   */
  public List<Alarm> alarms() {
    return Blocking.await(direct.alarms());
  }

  /**
   * Returns the {@link AlarmType#CORRUPT} and {@link AlarmType#NOSPACE} alarms that the connection
   * has most recently seen. This method sends no request and does not block, so it is suitable for
   * metrics and health checks.
   *
   * <p>The connection learns of alarms from the members' status, which it requests every 5 s while
   * your application makes calls, and about once a minute while the application is idle. If the
   * etcd user is not allowed to read the status, the list is always empty. To ask etcd for the
   * current alarms, use {@link #alarms}.
   */
  public List<Alarm> knownAlarms() {
    return AsyncMaintenanceClient.convert(calls.knownAlarms());
  }

  /**
   * Disarms (clears) an alarm.
   *
   * <p>etcd raises the alarm again if its cause persists. So before you disarm {@link
   * AlarmType#NOSPACE}, free space: compact the history, and then call {@link
   * #defragmentCluster()}.
   *
   * @return a list that contains the disarmed alarm, or an empty list if the alarm was not active
   */
  public List<Alarm> disarm(Alarm alarm) {
    return Blocking.await(direct.disarm(alarm));
  }

  /**
   * Defragments the database of the member at an endpoint. The member rewrites its database file
   * without the free pages, which returns their space to the file system.
   *
   * <p>The member does not respond to other requests while it defragments, so defragment only one
   * member at a time. The call takes about as long as writing the whole file, which can exceed the
   * default call timeout. Set a longer timeout with {@link #with(Consumer)} and {@link
   * CallSettings.Builder#timeout}. If the timeout expires, the call fails, but the member still
   * completes the defragmentation.
   *
   * <p>The leader cannot renew leases while it defragments, so clients may lose their leases and
   * locks. Before you defragment the leader, {@linkplain #moveLeader transfer the leadership} to
   * another member. {@link #defragmentCluster()} takes care of all this.
   */
  public void defragment(Endpoint endpoint) {
    Blocking.await(direct.defragment(endpoint));
  }

  /** Defragments the member with this ID. Otherwise works like {@link #defragment}. */
  public void defragmentMember(MemberId member) {
    Blocking.await(direct.defragmentMember(member));
  }

  /**
   * Defragments all voting members while the cluster keeps serving, and returns their sizes in the
   * order of their turns. One endpoint is enough, because members are selected by their ID.
   *
   * <p>The client defragments one member at a time, followers first. Before the leader's turn, it
   * transfers the leadership to another member, which then remains the leader. It starts a step
   * only if every voting member serves linearizable reads, and waits for that for up to the call
   * timeout. Each member may take up to {@link DefragmentOptions#memberTimeout}. Learners are left
   * out, because etcd does not let them defragment.
   *
   * <p>The call works while {@link AlarmType#NOSPACE} is raised. It neither compacts the history
   * nor disarms alarms. It does not exclude other clients, so run only one such call at a time.
   *
   * @throws EtcdException if a step fails, in which case no further step is taken. The code is
   *     {@link Code#UNHEALTHY} if a voting member is down or cannot be reached, and {@link
   *     Code#FAILED_PRECONDITION} if the cluster has fewer than three voting members. The message
   *     lists the members that were defragmented. You can safely repeat the call.
   */
  public List<DefragmentedMember> defragmentCluster() {
    return Blocking.await(direct.defragmentCluster());
  }

  /** Like {@link #defragmentCluster()}, but with options, such as a listener for the progress. */
  public List<DefragmentedMember> defragmentCluster(Consumer<DefragmentOptions> options) {
    return Blocking.await(direct.defragmentCluster(options));
  }

  /**
   * Returns a hash of the keys and values that the member at an endpoint has stored up to a
   * revision. To find a member with corrupt data, request the hash from each member with the same
   * revision, and compare the results. This call works even if the cluster has no leader.
   *
   * <p>Fails with {@link Code#COMPACTED} if the revision has been compacted, and with {@link
   * Code#FUTURE_REVISION} if the member has not reached the revision yet.
   *
   * @param revision the last revision to include, or {@link Revision#NONE} for the member's current
   *     revision
   */
  public KeyValueHash hashKv(Endpoint endpoint, Revision revision) {
    return Blocking.await(direct.hashKv(endpoint, revision));
  }

  /**
   * Returns a hash of the keys and values of the member with this ID. Otherwise works like {@link
   * #hashKv}.
   */
  public KeyValueHash hashKvOfMember(MemberId member, Revision revision) {
    return Blocking.await(direct.hashKvOfMember(member, revision));
  }

  /**
   * Transfers the etcd (Raft) leadership to another member.
   *
   * <p>Only the current leader accepts this request. The client therefore tries one endpoint after
   * another until it reaches the leader, and also tries the leader's advertised URL.
   *
   * @param target the ID of the voting member that is to become the leader. If the member is a
   *     learner or is not in the cluster, the call fails with {@link Code#BAD_LEADER_TRANSFEREE}.
   * @throws IllegalArgumentException if {@code target} is {@link MemberId#NONE}
   * @throws EtcdException if the call fails, for example with {@link Code#NOT_LEADER} if the client
   *     has not reached the leader when the timeout expires
   */
  public void moveLeader(MemberId target) {
    Blocking.await(direct.moveLeader(target));
  }

  /**
   * Saves a backup of the member at an endpoint to a file, without progress reports. See {@link
   * #snapshot(Endpoint, Path, SnapshotProgress)}.
   */
  public Snapshot snapshot(Endpoint endpoint, Path file) {
    return snapshot(endpoint, file, (writtenBytes, remainingBytes) -> {});
  }

  /**
   * Saves a backup (snapshot) of the member at an endpoint to a file, which you can restore with
   * {@code etcdutl} or {@code etcdctl}.
   *
   * <p>If the cluster has a quorum, the backup contains all writes that were acknowledged before
   * this call. If the member is partitioned from the cluster, or does not catch up within the call
   * timeout, the call fails with {@link Code#UNAVAILABLE}.
   *
   * <p>If none of the client's endpoints confirms a quorum within 3 s, the client saves what the
   * member has, and {@link Snapshot#mayBeOld} is true. Such a backup never replaces a backup with a
   * higher revision; the call then fails with {@link Code#FAILED_PRECONDITION}.
   *
   * <p>The client downloads the backup to a temporary file in the same directory, whose name begins
   * with the name of {@code file} and ends with {@code .part}. When the download is complete, the
   * client verifies its SHA-256 digest, flushes the data to disk, and atomically renames the
   * temporary file to {@code file}, replacing any existing file. If the call fails, an existing
   * {@code file} stays unchanged, and the client deletes the temporary file. The temporary file is
   * left behind only if your process is killed. On file systems that support permissions, both
   * files are accessible only to their owner.
   *
   * <p>There is no time limit for the download as a whole. Instead, the {@linkplain
   * CallSettings#timeout call timeout} limits how long the server may go without sending data. The
   * client can take up to twice the timeout to detect such a stall.
   *
   * @param file the file to write; its directory must exist
   * @param progress is called each time a chunk of the backup has been written
   * @throws IllegalArgumentException if {@code file} is a directory, or if its directory does not
   *     exist
   * @throws java.io.UncheckedIOException if the file cannot be written
   * @throws EtcdException if the download fails, for example with {@link Code#MALFORMED_RESPONSE}
   *     if the data is incomplete or does not match its digest
   */
  public Snapshot snapshot(Endpoint endpoint, Path file, SnapshotProgress progress) {
    return Blocking.await(direct.snapshot(endpoint, file, progress));
  }

  /**
   * Writes a backup (snapshot) of the member at an endpoint to a stream, for example to encrypt and
   * upload it without a temporary file. The checks for a quorum and the timeouts are those of
   * {@link #snapshot(Endpoint, Path, SnapshotProgress)}.
   *
   * <p>The client writes to {@code out} on the connection's own threads, and downloads only as fast
   * as the stream takes the data. It flushes the stream at the end, but does not close it.
   *
   * <p>The digest can only be verified after the last byte. <b>If the call fails, discard what has
   * been written.</b>
   *
   * @throws java.io.UncheckedIOException if {@code out} throws an {@code IOException}
   * @throws EtcdException if the download fails, for example with {@link Code#MALFORMED_RESPONSE}
   *     if the data is incomplete or does not match its digest
   */
  public StreamedSnapshot snapshot(Endpoint endpoint, OutputStream out) {
    return Blocking.await(direct.snapshot(endpoint, out));
  }

  /**
   * Writes a backup of the member with this ID to a stream. Otherwise works like {@link
   * #snapshot(Endpoint, OutputStream)}.
   */
  public StreamedSnapshot snapshotOfMember(MemberId member, OutputStream out) {
    return Blocking.await(direct.snapshotOfMember(member, out));
  }

  /**
   * Saves a backup of the member with this ID to a file. Otherwise works like {@link
   * #snapshot(Endpoint, Path)}.
   */
  public Snapshot snapshotOfMember(MemberId member, Path file) {
    return Blocking.await(direct.snapshotOfMember(member, file));
  }

  /**
   * Saves a backup of the member with this ID to a file, and reports the progress. Otherwise works
   * like {@link #snapshot(Endpoint, Path, SnapshotProgress)}.
   */
  public Snapshot snapshotOfMember(MemberId member, Path file, SnapshotProgress progress) {
    return Blocking.await(direct.snapshotOfMember(member, file, progress));
  }

  @Override
  public String toString() {
    return "MaintenanceClient[settings=" + calls.settings() + "]";
  }
}
