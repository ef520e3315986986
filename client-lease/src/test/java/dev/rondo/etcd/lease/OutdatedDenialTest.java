package dev.rondo.etcd.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.LeaseId;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.wire.ClusterGrpc;
import dev.rondo.etcd.wire.LeaseGrpc;
import dev.rondo.etcd.wire.LeaseKeepAliveResponse;
import dev.rondo.etcd.wire.MemberListResponse;
import dev.rondo.etcd.wire.ResponseHeader;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests renewals that a member answers with "lease not found" (a denial), when that member may be a
 * deposed leader from an earlier Raft term.
 */
class OutdatedDenialTest {
  private static final LeaseId LEASE = LeaseId.of(7);
  private static final long CURRENT_TERM = 5;
  private static final MemberListResponse MEMBERS =
      MemberListResponse.newBuilder().setHeader(header(CURRENT_TERM)).build();

  private final ScriptedServer server = ScriptedServer.start();
  private final Connection connection = Connection.builder().endpoints(server.endpoint()).build();
  private final LeaseClient leases = LeaseClient.over(connection);
  private final AtomicInteger renewals = new AtomicInteger();

  OutdatedDenialTest() {
    server.on(ClusterGrpc.getMemberListMethod(), (request, call) -> call.reply(MEMBERS));
  }

  @AfterEach
  void close() {
    connection.close();
    server.close();
  }

  @Test
  void aRenewalSucceedsDespiteDenialsFromADeposedLeader() {
    deny(3, CURRENT_TERM - 1);

    assertThat(leases.keepAliveOnce(LEASE).ttl()).hasMinutes(1);
  }

  @Test
  void aLeaseIsKeptAlthoughADeposedLeaderDeniesIt() {
    deny(3, CURRENT_TERM - 1);

    assertThat(leases.keep(LEASE).status().state()).isEqualTo(LeaseState.ACTIVE);
    assertThat(leases.keptLeases()).hasSize(1);
  }

  @Test
  void aDenialFromTheCurrentRaftTermFailsTheRenewalImmediately() {
    deny(1, CURRENT_TERM);

    assertThatThrownBy(() -> leases.keepAliveOnce(LEASE))
        .extracting("code", "outcome")
        .containsExactly(Code.LEASE_NOT_FOUND, WriteOutcome.NOT_APPLIED);
  }

  @Test
  void aDenialAfterALostAttemptHasAnUnknownOutcome() {
    loseAnAttemptAndDeny(CURRENT_TERM);

    assertThatThrownBy(() -> leases.keepAliveOnce(LEASE))
        .extracting("code", "outcome")
        .containsExactly(Code.LEASE_NOT_FOUND, WriteOutcome.UNKNOWN);
  }

  @Test
  void anOutdatedDenialLeavesTheOutcomeUnknown() {
    loseAnAttemptAndDeny(CURRENT_TERM - 1);
    server.on(
        ClusterGrpc.getMemberListMethod(),
        (request, call) -> {
          deny(Integer.MAX_VALUE, CURRENT_TERM);
          call.reply(MEMBERS);
        });

    assertThatThrownBy(() -> leases.keepAliveOnce(LEASE))
        .extracting("code", "outcome")
        .containsExactly(Code.LEASE_NOT_FOUND, WriteOutcome.UNKNOWN);
  }

  @Test
  void anInterruptedCheckOfTheTermLeavesTheOutcomeUnknown() {
    loseAnAttemptAndDeny(CURRENT_TERM);
    Thread caller = Thread.currentThread();
    server.on(ClusterGrpc.getMemberListMethod(), (request, call) -> caller.interrupt());

    Throwable failure = catchThrowable(() -> leases.keepAliveOnce(LEASE));

    assertThat(Thread.interrupted()).isTrue();
    assertThat(failure).extracting("outcome").isEqualTo(WriteOutcome.UNKNOWN);
  }

  @Test
  void aDenialFailsTheRenewalIfTheRaftTermCannotBeChecked() {
    deny(1, CURRENT_TERM - 1);
    server.on(
        ClusterGrpc.getMemberListMethod(), (request, call) -> call.fail(Status.PERMISSION_DENIED));

    assertThatThrownBy(() -> leases.keepAliveOnce(LEASE))
        .extracting("code")
        .isEqualTo(Code.LEASE_NOT_FOUND);
  }

  @Test
  void outdatedDenialsEndInATimeout() {
    deny(Integer.MAX_VALUE, CURRENT_TERM - 1);
    connection.awaitReady(Duration.ofMinutes(1));
    LeaseClient hasty = leases.with(call -> call.timeout(Duration.ofMillis(300)));

    assertThatThrownBy(() -> hasty.keepAliveOnce(LEASE))
        .extracting("code")
        .isEqualTo(Code.DEADLINE_EXCEEDED);
  }

  private void loseAnAttemptAndDeny(long term) {
    server.on(
        LeaseGrpc.getLeaseKeepAliveMethod(),
        (request, call) -> {
          deny(1, term);
          call.fail(Status.UNAVAILABLE);
        });
  }

  /**
   * Answers the first {@code count} renewals with "lease not found" in this Raft term, and confirms
   * later renewals in the current term.
   */
  private void deny(int count, long term) {
    server.on(
        LeaseGrpc.getLeaseKeepAliveMethod(),
        (request, call) -> {
          boolean isDenied = renewals.incrementAndGet() <= count;
          call.send(
              LeaseKeepAliveResponse.newBuilder()
                  .setHeader(header(isDenied ? term : CURRENT_TERM))
                  .setID(request.getID())
                  .setTTL(isDenied ? 0 : 60)
                  .build());
        });
  }

  private static ResponseHeader header(long term) {
    return ResponseHeader.newBuilder().setRaftTerm(term).build();
  }
}
