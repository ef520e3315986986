package dev.rondo.etcd.balancer.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.api.OutcomeUnknownException;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.balancer.internal.Calls;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.Rpcs;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.wire.CompactionRequest;
import dev.rondo.etcd.wire.Compare;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.LeaseGrantRequest;
import dev.rondo.etcd.wire.LeaseGrpc;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import dev.rondo.etcd.wire.PutRequest;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.StatusResponse;
import dev.rondo.etcd.wire.TxnRequest;
import dev.rondo.etcd.wire.TxnResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests which calls stop waiting at a member that serves reads and leaves writes unanswered. */
@Timeout(60)
@Slow
class LostAttemptTest {
  private static final PutRequest PUT =
      PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();
  private static final LeaseGrantRequest GRANT = LeaseGrantRequest.newBuilder().setID(1).build();

  private volatile long term = 1;

  @AutoClose private final ScriptedServer server = follower();

  @AutoClose
  private final Connection connection =
      Connection.builder()
          .endpoints(server.endpoint())
          .calls(call -> call.timeout(Duration.ofMinutes(1)))
          .build();

  private ScriptedServer follower() {
    ScriptedServer member = ScriptedServer.start();
    member.on(
        KVGrpc.getRangeMethod(), (request, call) -> call.reply(RangeResponse.getDefaultInstance()));
    member.on(
        MaintenanceGrpc.getStatusMethod(),
        (request, call) ->
            call.reply(StatusResponse.newBuilder().setRaftTerm(term).setLeader(7).build()));
    return member;
  }

  private <Q, R> CompletableFuture<R> unanswered(Rpc<Q, R> rpc, Q request) {
    server.on(rpc.method(), (received, call) -> {});
    CompletableFuture<R> response = Calls.over(connection).call(rpc, request, answer -> answer);
    server.awaitReceived(rpc.method(), 1);
    return response;
  }

  @Test
  void withoutALeaderChangeOnlyARepeatableTransactionIsRetried() {
    var put = unanswered(Rpcs.Kv.PUT, PUT);
    var grant = unanswered(Rpcs.Lease.GRANT, GRANT);
    var request = TxnRequest.newBuilder().addCompare(Compare.getDefaultInstance()).build();
    long start = System.nanoTime();

    var txn = unanswered(Rpcs.Kv.REPEATABLE_TXN, request);
    server.awaitReceived(KVGrpc.getTxnMethod(), 3);
    server.calls(KVGrpc.getTxnMethod()).get(2).reply(TxnResponse.getDefaultInstance());
    txn.join();

    assertThat(Duration.ofNanos(System.nanoTime() - start))
        .as("the second attempt gets more time than the first")
        .isGreaterThan(Duration.ofSeconds(2));
    assertThat(server.received(LeaseGrpc.getLeaseGrantMethod())).hasSize(1);
    assertThat(put.cancel(false) && grant.cancel(false)).as("both still waited").isTrue();
  }

  @Test
  void underANewLeaderAPutEndsAsUnknownAGrantIsRetriedAndACompactionWaits() {
    var request = CompactionRequest.newBuilder().setPhysical(true).build();
    var compaction = unanswered(Rpcs.Kv.COMPACT, request);
    var put = unanswered(Rpcs.Kv.PUT, PUT);
    var grant = unanswered(Rpcs.Lease.GRANT, GRANT);

    term = 2;

    assertThatThrownBy(put::join)
        .hasCauseInstanceOf(OutcomeUnknownException.class)
        .hasMessageContaining("lost on its way to the leader");
    server.awaitReceived(LeaseGrpc.getLeaseGrantMethod(), 2);
    assertThat(server.received(KVGrpc.getPutMethod())).hasSize(1);
    assertThat(compaction.cancel(false) && grant.cancel(false)).as("both still waited").isTrue();
  }
}
