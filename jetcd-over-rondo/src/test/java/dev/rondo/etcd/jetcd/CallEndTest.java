package dev.rondo.etcd.jetcd;

import static dev.rondo.etcd.jetcd.ScriptedMember.KEY;
import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.balancer.Connection;
import dev.rondo.etcd.jetcd.client.BridgedClient;
import dev.rondo.etcd.jetcd.settings.BuilderSettings;
import dev.rondo.etcd.testing.ScriptedServer;
import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.dns.DnsRecords;
import dev.rondo.etcd.testing.dns.DnsServer;
import dev.rondo.etcd.testing.run.FullRun;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Election;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.Lease;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.common.exception.ErrorCode;
import io.etcd.jetcd.election.LeaderKey;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

/** Tests what ends a call that gets no result, and what does not. */
@Timeout(120)
@Slow
class CallEndTest {

  @RegisterExtension final ScriptedMember member = new ScriptedMember();
  private final ScriptedServer server = member.server;

  @Test
  @ResourceLock(Resources.SYSTEM_PROPERTIES)
  void theSystemPropertySetsATimeout() {
    Client client = member.connectWithTimeout("4s");
    server.on(KVGrpc.getPutMethod(), (put, call) -> {});

    assertThatThrownBy(client.getKVClient().put(KEY, KEY)::join)
        .hasMessageContainingAll("DEADLINE_EXCEEDED", " 4 s");
  }

  @Test
  void retryMaxDurationStopsRetriesButDoesNotCancelAnAttemptInFlight() {
    KV kv =
        member.connect(builder -> builder.retryMaxDuration(Duration.ofMillis(200))).getKVClient();
    server.on(KVGrpc.getPutMethod(), (put, call) -> {});
    server.on(
        KVGrpc.getRangeMethod(),
        (get, call) -> call.fail(Status.UNAVAILABLE.withDescription("away")));
    CompletableFuture<?> slow = kv.put(KEY, KEY);

    for (int count = 0; count < 8; count++) { // together they take far longer than the setting
      assertThatThrownBy(kv.get(KEY)::join).hasMessageContainingAll("UNAVAILABLE", "away");
    }
    server.awaitReceived(KVGrpc.getPutMethod(), 1);
    server.calls(KVGrpc.getPutMethod()).get(0).reply(PutResponse.getDefaultInstance());

    assertThat(slow).succeedsWithin(PATIENCE);
  }

  @Test
  void zeroRetryMaxAttemptsDisablesRetries() {
    Lease leases = member.connect(builder -> builder.retryMaxAttempts(0)).getLeaseClient();
    server.on(LeaseGrpc.getLeaseGrantMethod(), (grant, call) -> call.fail(Status.UNAVAILABLE));

    assertThatThrownBy(leases.grant(5)::join).hasMessageContaining("UNAVAILABLE");

    assertThat(server.received(LeaseGrpc.getLeaseGrantMethod())).hasSize(1);
  }

  @Test
  void aTimedOutProclaimFailsWithCodeUnknownLikeEtcdsElectionService() {
    Election elections = member.connect().getElectionClient();
    Status timedOut = Status.UNAVAILABLE.withDescription("etcdserver: request timed out");
    server.on(KVGrpc.getTxnMethod(), (txn, call) -> call.fail(timedOut));

    assertThatThrownBy(elections.proclaim(new LeaderKey(KEY, KEY, 1, 1), KEY)::join)
        .cause()
        .hasMessage(timedOut.getDescription())
        .hasFieldOrPropertyWithValue("errorCode", ErrorCode.UNKNOWN);
  }

  @Test
  void theRefusalOfAProxyKeepsItsText() {
    KV kv = member.connect().getKVClient();
    Status forbidden = Status.PERMISSION_DENIED.withDescription("HTTP status code 403");
    server.on(KVGrpc.getRangeMethod(), (get, call) -> call.fail(forbidden));

    assertThatThrownBy(kv.get(KEY)::join).hasMessageContaining("HTTP status code 403");
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  @ResourceLock(value = Resources.SYSTEM_PROPERTIES, mode = ResourceAccessMode.READ)
  @FullRun.BeforeRelease
  void aWriteAtASilentMemberEndsAfterTheKeepaliveTimes() {
    Client client =
        member.connect(
            builder ->
                builder
                    .keepaliveTime(Duration.ofSeconds(10))
                    .keepaliveTimeout(Duration.ofSeconds(1)));
    server.proxy().forget(); // a new connection responds
    long start = System.nanoTime();

    CompletableFuture<?> put = client.getKVClient().put(KEY, KEY);
    client.getKVClient().get(KEY).join();

    assertThatThrownBy(put::join).hasMessageContainingAll("UNAVAILABLE", "may have been applied");
    assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofSeconds(11));
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  @ResourceLock(value = Resources.SYSTEM_PROPERTIES, mode = ResourceAccessMode.READ)
  void callsWithoutWaitForReadySurviveAStalledConnection() {
    Client client = member.connect(builder -> builder.waitForReady(false));
    server.proxy().blackhole();
    CompletableFuture<?> get = client.getKVClient().get(KEY);
    CompletableFuture<?> status = client.getMaintenanceClient().statusMember(server.endpoint());

    await().until(() -> server.proxy().accepted() > 2); // one attempt has failed
    server.proxy().heal();

    assertThat(CompletableFuture.allOf(get, status)).succeedsWithin(PATIENCE);
  }

  @Test
  void aCallToASpecificMemberWaitsUntilTheMemberRestarts() {
    Client client = member.connect();
    server.stop();

    CompletableFuture<?> status = client.getMaintenanceClient().statusMember(server.endpoint());
    await().during(Duration.ofSeconds(1)).until(() -> !status.isDone());
    server.restart();

    assertThat(status).succeedsWithin(PATIENCE);
  }

  @Test
  void aCallWaitsForAHostNameThatDoesNotExistYet() {
    try (DnsServer dns = DnsServer.start(new DnsRecords());
        Connection connection =
            BuilderSettings.convert(Client.builder().endpoints("http://etcd.test:" + server.port()))
                .dnsServers(dns.address())
                .build();
        Client client = BridgedClient.over(connection, ByteSequence.EMPTY)) {
      CompletableFuture<?> get = client.getKVClient().get(KEY);
      await().during(Duration.ofSeconds(1)).until(() -> !get.isDone());

      dns.records(new DnsRecords().host("etcd.test", "127.0.0.1"));

      assertThat(get).succeedsWithin(PATIENCE);
    }
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  @ResourceLock(value = Resources.SYSTEM_PROPERTIES, mode = ResourceAccessMode.READ)
  @FullRun.BeforeRelease
  void unusedConnectionsAreProbedAfterTheKeepaliveTime() {
    member.connect(builder -> builder.keepaliveTime(Duration.ofSeconds(10)));
    server.awaitReceived(MaintenanceGrpc.getStatusMethod(), 2); // those of a new connection
    int before = server.received(MaintenanceGrpc.getStatusMethod()).size();

    await()
        .atMost(Duration.ofSeconds(50)) // Rondo's own interval is a minute
        .until(() -> server.received(MaintenanceGrpc.getStatusMethod()).size() > before);
  }
}
