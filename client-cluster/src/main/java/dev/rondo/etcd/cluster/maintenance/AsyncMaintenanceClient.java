package dev.rondo.etcd.cluster.maintenance;

import static dev.rondo.etcd.balancer.internal.Wire.header;
import static dev.rondo.etcd.balancer.internal.Wire.revision;
import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.cluster.internal.AlarmLists;
import dev.rondo.etcd.cluster.internal.SnapshotSink;
import dev.rondo.etcd.wire.AlarmMember;
import dev.rondo.etcd.wire.AlarmRequest;
import dev.rondo.etcd.wire.AlarmRequest.AlarmAction;
import dev.rondo.etcd.wire.AlarmResponse;
import dev.rondo.etcd.wire.DefragmentRequest;
import dev.rondo.etcd.wire.HashKVRequest;
import dev.rondo.etcd.wire.StatusRequest;
import dev.rondo.etcd.wire.StatusResponse;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The asynchronous form of {@link MaintenanceClient}: inspects and maintains individual etcd
 * members, and returns futures instead of blocking. Get an instance from {@link
 * MaintenanceClient#async()}. Immutable and thread-safe.
 *
 * <p>An invalid argument makes the method itself throw. If a call fails, its future completes
 * exceptionally with the exception that the blocking method would throw. Futures complete on
 * {@linkplain dev.rondo.etcd.balancer.Connection#executor() the connection's executor}, unless the
 * call settings specify another executor. Cancelling a future cancels the call.
 */
public class AsyncMaintenanceClient {

  private final Calls calls;

  AsyncMaintenanceClient(Calls calls) {
    this.calls = calls;
  }

  /**
   * Returns a copy of this client with modified call settings, such as a different timeout. This
   * client is not changed.
   *
   * @param changes modifies a builder that starts with this client's current settings
   */
  public AsyncMaintenanceClient with(Consumer<CallSettings.Builder> changes) {
    return with(calls.settings().with(changes));
  }

  /**
   * Returns a copy of this client that uses {@code settings} instead of all of its current call
   * settings. This client is not changed.
   */
  public AsyncMaintenanceClient with(CallSettings settings) {
    requireNonNull(settings, "settings");
    return new AsyncMaintenanceClient(calls.with(settings));
  }

  /** Returns the status of the member at an endpoint. See {@link MaintenanceClient#status}. */
  public CompletableFuture<MemberStatus> status(Endpoint endpoint) {
    requireNonNull(endpoint, "endpoint");
    return status(calls.at(endpoint));
  }

  /**
   * Returns the status of the member with this ID. See {@link MaintenanceClient#statusOfMember}.
   */
  public CompletableFuture<MemberStatus> statusOfMember(MemberId member) {
    requireNonNull(member, "member");
    return MemberCalls.call(
        calls, member, Rpcs.Maintenance.STATUS.operation(), AsyncMaintenanceClient::status);
  }

  static CompletableFuture<MemberStatus> status(Calls pinned) {
    return pinned.call(
        Rpcs.Maintenance.STATUS,
        StatusRequest.getDefaultInstance(),
        AsyncMaintenanceClient::memberStatus);
  }

  private static MemberStatus memberStatus(StatusResponse answer) {
    return new MemberStatus(
        header(answer.getHeader()),
        answer.getVersion(),
        answer.getDbSize(),
        answer.getDbSizeInUse(),
        MemberId.of(answer.getLeader()),
        answer.getRaftIndex(),
        answer.getRaftTerm(),
        answer.getRaftAppliedIndex(),
        answer.getErrorsList(),
        answer.getIsLearner(),
        unlessEmpty(answer.getStorageVersion()),
        answer.getDbSizeQuota() == 0
            ? OptionalLong.empty()
            : OptionalLong.of(answer.getDbSizeQuota()),
        answer.getDowngradeInfo().getEnabled()
            ? Optional.of(answer.getDowngradeInfo().getTargetVersion())
            : Optional.empty());
  }

  /**
   * Converts an empty string, which is what older etcd versions return for a field that they do not
   * support, to an empty {@code Optional}.
   */
  private static Optional<String> unlessEmpty(String text) {
    return text.isEmpty() ? Optional.empty() : Optional.of(text);
  }

  /** Lists the cluster's active alarms. See {@link MaintenanceClient#alarms}. */
  public CompletableFuture<List<Alarm>> alarms() {
    AlarmRequest request = AlarmRequest.newBuilder().setAction(AlarmAction.GET).build();
    return AlarmLists.list(
        calls,
        any -> any.call(Rpcs.Maintenance.ALARM_LIST, request, AsyncMaintenanceClient::alarmsOf),
        AsyncMaintenanceClient::alarmsOf);
  }

  /** Disarms (clears) an alarm. See {@link MaintenanceClient#disarm}. */
  public CompletableFuture<List<Alarm>> disarm(Alarm alarm) {
    requireNonNull(alarm, "alarm");
    return calls.call(
        Rpcs.Maintenance.ALARM_DISARM,
        AlarmRequest.newBuilder()
            .setAction(AlarmAction.DEACTIVATE)
            .setMemberID(alarm.member().value())
            .setAlarmValue(alarm.type().number())
            .build(),
        AsyncMaintenanceClient::alarmsOf);
  }

  private static List<Alarm> alarmsOf(AlarmResponse answer) {
    return convert(answer.getAlarmsList());
  }

  static List<Alarm> convert(List<AlarmMember> alarms) {
    return alarms.stream()
        .map(
            alarm ->
                new Alarm(MemberId.of(alarm.getMemberID()), new AlarmType(alarm.getAlarmValue())))
        .toList();
  }

  /** Defragments the member at an endpoint. See {@link MaintenanceClient#defragment}. */
  public CompletableFuture<Void> defragment(Endpoint endpoint) {
    requireNonNull(endpoint, "endpoint");
    return defragment(calls.at(endpoint));
  }

  /** Defragments the member with this ID. See {@link MaintenanceClient#defragmentMember}. */
  public CompletableFuture<Void> defragmentMember(MemberId member) {
    requireNonNull(member, "member");
    return MemberCalls.call(
        calls, member, Rpcs.Maintenance.DEFRAGMENT.operation(), AsyncMaintenanceClient::defragment);
  }

  /** Defragments all voting members. See {@link MaintenanceClient#defragmentCluster()}. */
  public CompletableFuture<List<DefragmentedMember>> defragmentCluster() {
    return defragmentCluster(options -> {});
  }

  /**
   * Defragments all voting members, with options. See {@link
   * MaintenanceClient#defragmentCluster()}. If you cancel the future, no further member is started,
   * but a member that is defragmenting completes its work.
   */
  public CompletableFuture<List<DefragmentedMember>> defragmentCluster(
      Consumer<DefragmentOptions> options) {
    DefragmentOptions chosen = new DefragmentOptions();
    requireNonNull(options, "options").accept(chosen);
    return calls.observe(
        ClusterDefragmentation.OPERATION,
        steps -> new ClusterDefragmentation(steps, chosen).start());
  }

  static CompletableFuture<Void> defragment(Calls pinned) {
    return pinned.call(
        Rpcs.Maintenance.DEFRAGMENT, DefragmentRequest.getDefaultInstance(), answer -> null);
  }

  /** Hashes the data of the member at an endpoint. See {@link MaintenanceClient#hashKv}. */
  public CompletableFuture<KeyValueHash> hashKv(Endpoint endpoint, Revision revision) {
    requireNonNull(revision, "revision");
    requireNonNull(endpoint, "endpoint");
    return hashKv(calls.at(endpoint), revision);
  }

  /** Hashes the data of the member with this ID. See {@link MaintenanceClient#hashKvOfMember}. */
  public CompletableFuture<KeyValueHash> hashKvOfMember(MemberId member, Revision revision) {
    requireNonNull(revision, "revision");
    requireNonNull(member, "member");
    return MemberCalls.call(
        calls, member, Rpcs.Maintenance.HASH_KV.operation(), pinned -> hashKv(pinned, revision));
  }

  private static CompletableFuture<KeyValueHash> hashKv(Calls pinned, Revision revision) {
    return pinned.call(
        Rpcs.Maintenance.HASH_KV,
        HashKVRequest.newBuilder().setRevision(revision.value()).build(),
        answer ->
            new KeyValueHash(
                header(answer.getHeader()),
                Integer.toUnsignedLong(answer.getHash()),
                revision(answer.getCompactRevision()),
                revision(answer.getHashRevision())));
  }

  /** Makes another member the etcd leader. See {@link MaintenanceClient#moveLeader}. */
  public CompletableFuture<Void> moveLeader(MemberId target) {
    requireNonNull(target, "target");
    if (target.isNone()) {
      throw new IllegalArgumentException("target must be a valid member ID, but was 0");
    }
    return calls.observe(
        Rpcs.Maintenance.MOVE_LEADER.operation(), steps -> LeaderTransfer.start(steps, target));
  }

  /**
   * Saves a backup of the member at an endpoint to a file, without progress reports. See {@link
   * #snapshot(Endpoint, Path, SnapshotProgress)}.
   */
  public CompletableFuture<Snapshot> snapshot(Endpoint endpoint, Path file) {
    return snapshot(endpoint, file, (writtenBytes, remainingBytes) -> {});
  }

  /**
   * Saves a backup of the member at an endpoint to a file. See {@link
   * MaintenanceClient#snapshot(Endpoint, Path, SnapshotProgress)}.
   *
   * <p>If you cancel the future or complete it yourself, the download stops, and the temporary file
   * is deleted before your call to {@code cancel} or {@code complete} returns. A backup that has
   * already been moved to {@code file} is not deleted.
   */
  public CompletableFuture<Snapshot> snapshot(
      Endpoint endpoint, Path file, SnapshotProgress progress) {
    requireNonNull(file, "file");
    requireNonNull(progress, "progress");
    requireNonNull(endpoint, "endpoint");
    return snapshot(endpoint, intoFile(file, progress));
  }

  /**
   * Writes a backup of the member at an endpoint to a stream. See {@link
   * MaintenanceClient#snapshot(Endpoint, OutputStream)}. If you cancel the future, a write to
   * {@code out} that has already begun may still finish.
   */
  public CompletableFuture<StreamedSnapshot> snapshot(Endpoint endpoint, OutputStream out) {
    requireNonNull(out, "out");
    requireNonNull(endpoint, "endpoint");
    return snapshot(endpoint, origin -> new SnapshotOutput(out, origin));
  }

  private <T> CompletableFuture<T> snapshot(
      Endpoint endpoint, Function<SnapshotCall.Origin, SnapshotSink<T>> sinks) {
    return calls.observe(
        Rpcs.Maintenance.SNAPSHOT.operation(),
        steps -> new SnapshotCall<>(steps, steps.at(endpoint), endpoint.toString(), sinks).start());
  }

  /**
   * Saves a backup of the member with this ID to a file, without progress reports. See {@link
   * MaintenanceClient#snapshotOfMember(MemberId, Path)}.
   */
  public CompletableFuture<Snapshot> snapshotOfMember(MemberId member, Path file) {
    return snapshotOfMember(member, file, (writtenBytes, remainingBytes) -> {});
  }

  /**
   * Saves a backup of the member with this ID to a file. Otherwise works like {@link
   * #snapshot(Endpoint, Path, SnapshotProgress)}.
   */
  public CompletableFuture<Snapshot> snapshotOfMember(
      MemberId member, Path file, SnapshotProgress progress) {
    requireNonNull(file, "file");
    requireNonNull(progress, "progress");
    requireNonNull(member, "member");
    return snapshotOfMember(member, intoFile(file, progress));
  }

  /**
   * Writes a backup of the member with this ID to a stream. Otherwise works like {@link
   * #snapshot(Endpoint, OutputStream)}.
   */
  public CompletableFuture<StreamedSnapshot> snapshotOfMember(MemberId member, OutputStream out) {
    requireNonNull(out, "out");
    requireNonNull(member, "member");
    return snapshotOfMember(member, origin -> new SnapshotOutput(out, origin));
  }

  private <T> CompletableFuture<T> snapshotOfMember(
      MemberId member, Function<SnapshotCall.Origin, SnapshotSink<T>> sinks) {
    String operation = Rpcs.Maintenance.SNAPSHOT.operation();
    return calls.observe(
        operation,
        steps ->
            MemberCalls.run(
                steps,
                member,
                operation,
                pinned ->
                    new SnapshotCall<>(steps.background(), pinned, "member " + member, sinks)
                        .start()));
  }

  private static Function<SnapshotCall.Origin, SnapshotSink<Snapshot>> intoFile(
      Path file, SnapshotProgress progress) {
    Path target = file.toAbsolutePath();
    Path folder = target.getParent();
    if (folder == null || !Files.isDirectory(folder) || Files.isDirectory(target)) {
      throw new IllegalArgumentException(
          "file must be the path of a file in an existing directory, but was \"" + file + '"');
    }
    return origin -> new SnapshotFile(target, progress, origin);
  }

  @Override
  public String toString() {
    return "AsyncMaintenanceClient[settings=" + calls.settings() + "]";
  }
}
