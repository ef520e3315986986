package dev.rondo.etcd.cluster.internal;

import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Operations;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.balancer.internal.SharedDeadline;
import dev.rondo.etcd.balancer.internal.StatusAlarms;
import dev.rondo.etcd.wire.AlarmResponse;
import dev.rondo.etcd.wire.MemberListResponse;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.StatusRequest;
import dev.rondo.etcd.wire.StatusResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Lists the alarms without triggering etcd issue 14382: a request for the alarm list can leave a
 * member that runs 3.5.3 or 3.5.4 unable to restart. The request goes through the Raft log, so it
 * affects all members, whichever one receives it.
 */
public final class AlarmLists {
  private static final String OPERATION = Rpcs.Maintenance.ALARM_LIST.operation();

  private AlarmLists() {}

  /**
   * Lists the alarms. If a member may be affected, reads them from the status of a member that is
   * up to date.
   *
   * @param request sends etcd's request for the alarm list
   * @param result converts the alarms from a status to the result that {@code request} would have
   */
  public static <T> CompletableFuture<T> list(
      Calls calls,
      Function<Calls, CompletableFuture<T>> request,
      Function<AlarmResponse, T> result) {
    if (isRequestSafe(calls)) {
      return request.apply(calls);
    }
    return calls.observe(
        OPERATION,
        steps -> {
          SharedDeadline deadline = new SharedDeadline(steps, OPERATION);
          // The member list is linearizable on these versions, and needs no permission.
          CompletableFuture<ResponseHeader> upToDate =
              steps.call(
                  Rpcs.Cluster.LIST.named(OPERATION),
                  Rpcs.Cluster.LINEARIZABLE_LIST_REQUEST,
                  MemberListResponse::getHeader);
          return Operations.thenCall(
              OPERATION,
              upToDate,
              header ->
                  isRequestSafe(calls) // a new connection has learnt the versions by now
                      ? request.apply(deadline.calls())
                      : QuorumRead.atResponder(deadline.calls(), header)
                          .call(
                              Rpcs.Maintenance.STATUS,
                              StatusRequest.getDefaultInstance(),
                              status -> result.apply(alarmsOf(status))));
        });
  }

  /** The versions that a read-only transaction can crash include the affected ones. */
  private static boolean isRequestSafe(Calls calls) {
    return calls.areReadTxnsSafe();
  }

  private static AlarmResponse alarmsOf(StatusResponse status) {
    return AlarmResponse.newBuilder()
        .setHeader(status.getHeader())
        .addAllAlarms(StatusAlarms.of(status.getErrorsList()))
        .build();
  }
}
