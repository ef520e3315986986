package dev.rondo.etcd.jetcd.client;

import static java.util.Objects.requireNonNull;

import dev.rondo.etcd.api.CallSettings;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.endpoint.EndpointStatus;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Operations;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.cluster.internal.AlarmLists;
import dev.rondo.etcd.jetcd.call.FailureStyle;
import dev.rondo.etcd.jetcd.call.JetcdCalls;
import dev.rondo.etcd.jetcd.call.Messages;
import dev.rondo.etcd.jetcd.settings.GrpcTarget;
import io.etcd.jetcd.Maintenance;
import io.etcd.jetcd.api.AlarmRequest;
import io.etcd.jetcd.api.DefragmentRequest;
import io.etcd.jetcd.api.HashKVRequest;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.MoveLeaderRequest;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.maintenance.AlarmMember;
import io.etcd.jetcd.maintenance.AlarmResponse;
import io.etcd.jetcd.maintenance.AlarmType;
import io.etcd.jetcd.maintenance.DefragmentResponse;
import io.etcd.jetcd.maintenance.HashKVResponse;
import io.etcd.jetcd.maintenance.MoveLeaderResponse;
import io.etcd.jetcd.maintenance.SnapshotResponse;
import io.etcd.jetcd.maintenance.StatusResponse;
import io.grpc.stub.StreamObserver;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Implements jetcd's {@link Maintenance} client. A call to a specific member uses the client's
 * connection if the member is one of its endpoints, and a temporary connection otherwise.
 */
final class BridgedMaintenance implements Maintenance {
  private final Connection connection;
  private final JetcdCalls anyMember;
  private final JetcdCalls oneMember;

  BridgedMaintenance(Connection connection, JetcdCalls calls) {
    this.connection = connection;
    this.anyMember = calls.failingAs(FailureStyle.ADMINISTRATION);
    this.oneMember = calls.evenIfLeaderless();
  }

  @Override
  public CompletableFuture<AlarmResponse> listAlarms() {
    var rpc = Messages.rpc(Rpcs.Maintenance.ALARM_LIST, MaintenanceGrpc.getAlarmMethod());
    return anyMember.start(
        () ->
            AlarmLists.list(
                anyMember.direct(),
                calls -> calls.call(rpc, AlarmRequest.getDefaultInstance(), AlarmResponse::new),
                alarms ->
                    new AlarmResponse(
                        Messages.as(io.etcd.jetcd.api.AlarmResponse.parser(), alarms))));
  }

  @Override
  public CompletableFuture<AlarmResponse> alarmDisarm(AlarmMember alarm) {
    if (alarm.getMemberId() == 0 || alarm.getAlarmType() == AlarmType.NONE) {
      throw new IllegalArgumentException(
          "alarm must have a member ID and a type other than NONE; pass an alarm from listAlarms()");
    }
    return anyMember.call(
        Messages.rpc(Rpcs.Maintenance.ALARM_DISARM, MaintenanceGrpc.getAlarmMethod()),
        AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
            .setMemberID(alarm.getMemberId())
            .setAlarm(io.etcd.jetcd.api.AlarmType.NOSPACE)
            .build(),
        AlarmResponse::new);
  }

  @Override
  public CompletableFuture<MoveLeaderResponse> moveLeader(long memberId) {
    return anyMember.call(
        Messages.rpc(Rpcs.Maintenance.MOVE_LEADER, MaintenanceGrpc.getMoveLeaderMethod()),
        MoveLeaderRequest.newBuilder().setTargetID(memberId).build(),
        MoveLeaderResponse::new);
  }

  @Override
  public CompletableFuture<StatusResponse> statusMember(String target) {
    var rpc = Messages.rpc(Rpcs.Maintenance.STATUS, MaintenanceGrpc.getStatusMethod());
    return at(
        target,
        oneMember,
        member -> member.call(rpc, StatusRequest.getDefaultInstance(), StatusResponse::new));
  }

  @Override
  public CompletableFuture<DefragmentResponse> defragmentMember(String target) {
    var rpc = Messages.rpc(Rpcs.Maintenance.DEFRAGMENT, MaintenanceGrpc.getDefragmentMethod());
    return at(
        target,
        oneMember.withoutTimeout(),
        member ->
            member.call(rpc, DefragmentRequest.getDefaultInstance(), DefragmentResponse::new));
  }

  @Override
  public CompletableFuture<HashKVResponse> hashKV(String target, long revision) {
    var rpc = Messages.rpc(Rpcs.Maintenance.HASH_KV, MaintenanceGrpc.getHashKVMethod());
    var request = HashKVRequest.newBuilder().setRevision(revision).build();
    return at(
        target,
        oneMember.withoutTimeout(),
        member -> member.call(rpc, request, HashKVResponse::new));
  }

  private <T> CompletableFuture<T> at(
      String target, JetcdCalls calls, Function<Calls, CompletableFuture<T>> call) {
    GrpcTarget parsed = GrpcTarget.parse(target);
    List<String> addresses = parsed.addresses();
    List<String> urls = parsed.isHttps() ? List.of("https://" + addresses.get(0)) : addresses;
    Optional<Endpoint> known =
        connection.endpoints().stream()
            .map(EndpointStatus::endpoint)
            .filter(endpoint -> addresses.contains(endpoint.authority()))
            .filter(endpoint -> endpoint.isSecure() || !parsed.isHttps())
            .findFirst();
    return calls.start(
        () ->
            known.isPresent()
                ? atEndpoint(known.get(), calls, call)
                : overNewConnection(urls, calls, call));
  }

  /**
   * Sends a call to one of the client's endpoints. If that endpoint is down, Rondo's call fails
   * immediately, whereas jetcd's would wait for it. To match jetcd, this method then repeats the
   * call on a temporary connection, where it waits.
   */
  private <T> CompletableFuture<T> atEndpoint(
      Endpoint endpoint, JetcdCalls calls, Function<Calls, CompletableFuture<T>> call) {
    CallSettings settings = calls.direct().settings();
    long start = calls.direct().scheduler().nanoTime();
    if (!settings.isDropIn() || !settings.isWaitForReady()) {
      return call.apply(calls.direct().at(endpoint));
    }
    // Opening a connection may block, so the continuation must not run on an I/O thread.
    CompletableFuture<T> bound = call.apply(calls.direct().background().at(endpoint));
    return Operations.chain(
        "call",
        bound,
        (response, failure) -> {
          Duration left =
              settings.timeout().minusNanos(calls.direct().scheduler().nanoTime() - start);
          boolean isUnavailable =
              failure instanceof EtcdException known && known.code() == Code.UNAVAILABLE;
          return isUnavailable && !left.isNegative()
              ? overNewConnection(
                  List.of(endpoint.authority()), calls, other -> call.apply(other.within(left)))
              : bound;
        });
  }

  private <T> CompletableFuture<T> overNewConnection(
      List<String> addresses, JetcdCalls calls, Function<Calls, CompletableFuture<T>> call) {
    Connection other = connection.connectTo(addresses);
    CompletableFuture<T> response = call.apply(Calls.over(other).with(calls.direct().settings()));
    var unused = response.whenCompleteAsync((result, failure) -> other.close(), calls.threads());
    return response;
  }

  @Override
  public CompletableFuture<Long> snapshot(OutputStream destination) {
    requireNonNull(destination, "destination");
    return anyMember
        .withoutTimeout()
        .start(
            () -> SnapshotStream.start(anyMember, chunk -> chunk.getBlob().writeTo(destination)));
  }

  @Override
  public void snapshot(StreamObserver<SnapshotResponse> observer) {
    SnapshotStream.ChunkConsumer consumer = observer::onNext;
    var unused =
        anyMember
            .withoutTimeout()
            .start(() -> SnapshotStream.start(anyMember, consumer))
            .whenComplete(
                (size, failure) ->
                    Callbacks.run(
                        failure == null ? observer::onCompleted : () -> observer.onError(failure)));
  }
}
